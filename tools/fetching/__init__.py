"""What tools/fetch is made of."""
