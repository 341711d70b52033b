#!/bin/sh
exec python3 recovery/node.py
