"""Like ``python -m unittest``, but with RINGO_TEST_STRICT=true a skipped test fails the run."""

import os
import sys
import unittest

if __name__ == "__main__":
    result = unittest.main(module=None, exit=False).result
    if result.skipped and os.environ.get("RINGO_TEST_STRICT") == "true":
        sys.exit("\n".join(f"RINGO_TEST_STRICT forbids skipping {test}: {reason}" for test, reason in result.skipped))
    sys.exit(0 if result.wasSuccessful() and result.testsRun else 1)
