"""Adds to Debian's Swift packages the calls of later versions that Martlet uses. They get none of their other fixes."""
