"""Runs the manual: the commands of its pages, the configurations, and what the pages say that comes of them."""
