// This file keeps the stored data of all releases out of the module's download.
module testdata
