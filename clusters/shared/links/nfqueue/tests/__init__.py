"""These tests need no root and send no packets. To run them alone, use `python3 -m unittest` in the folder above."""
