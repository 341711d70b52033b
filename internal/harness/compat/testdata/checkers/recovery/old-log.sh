#!/bin/sh
exec python3 recovery/node.py old_primary_log
