"""The image and the compose file, without a container engine."""
