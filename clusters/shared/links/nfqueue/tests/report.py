"""Runs all tests, and prints the name and the failures of each as JSON for nfqueue.live.test.ts."""
import json
import unittest


def tests_in(suite):
    for member in suite:
        if isinstance(member, unittest.TestSuite):
            yield from tests_in(member)
        else:
            yield member


def outcome_of(test):
    result = unittest.TestResult()
    test.run(result)
    problems = result.errors + result.failures + result.skipped
    return {"name": test.id(), "failure": "\n".join(text for _, text in problems)}


if __name__ == "__main__":
    all_tests = tests_in(unittest.defaultTestLoader.discover("."))
    print(json.dumps([outcome_of(test) for test in all_tests]))
