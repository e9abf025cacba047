"""What tools/toolchain is made of."""
