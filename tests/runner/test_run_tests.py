# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""tools/run-tests, in a checkout of a few tests: what makes a run green, what it counts, and where it continues."""

from __future__ import annotations

import os
import re
import signal
import time

import pytest

from testrun.plugin import SLOW_SECONDS

FAILS_ONCE = """
import os
def test_it():
    again = os.path.exists(".cache/ran")
    open(".cache/ran", "w").close()
    assert again, "the first failure"
"""
WAITS_ONCE = """
import os, time, pytest
@pytest.fixture
def resource():
    yield
    time.sleep(0.5)  # a slow teardown, for which the runner must wait
    open(".cache/released", "w").close()
def test_it(resource):
    if not os.path.exists(".cache/started"):
        open(".cache/started", "w").close()
        time.sleep(120)  # until the interrupt
        open(".cache/finished", "w").close()
"""
BUSY = f"""
import time
def test_it():
    end = time.process_time() + {SLOW_SECONDS} + 0.1
    while time.process_time() < end: pass
"""
NEEDS_ROOT = "import pytest\n@pytest.mark.needs('root')\ndef test_it(): assert False"


def wait_for_file(checkout, runner, name):
    while not (checkout.root / ".cache" / name).exists():
        assert runner.poll() is None, runner.stdout.read()
        time.sleep(0.05)


def interrupt(checkout, number, *words):
    """Signal a run while WAITS_ONCE waits. Return its output."""
    with checkout.start(*words) as runner:
        wait_for_file(checkout, runner, "started")
        runner.send_signal(number)
        assert runner.wait() == 130
        assert (checkout.root / ".cache/released").exists()
        return runner.stdout.read()


def test_a_lab_test_that_passes_alone_is_green_and_named(checkout):
    checkout.write("tests/lab/test_d.py", FAILS_ONCE)
    assert checkout.run("lab") == (0, "2 passed, 0 failed, 0 skipped")
    assert "the first failure" in checkout.output.partition("=== flaky: tests.lab.test_d::test_it")[2]
    assert checkout.output.splitlines()[-2] == "flaky, to be fixed: tests.lab.test_d::test_it"


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_an_interrupt_waits_for_the_teardown_and_starts_nothing_more(checkout, number):
    checkout.write("tests/lab/test_d.py", WAITS_ONCE)
    assert interrupt(checkout, number, "unit", "lab").splitlines()[-1] == "run-tests: interrupted"
    assert not (checkout.root / ".cache/finished").exists()
    assert list(checkout.root.glob(".cache/tests/unit-*")) == []
    assert list(checkout.temporary.iterdir()) == []


def test_a_second_interrupt_kills_a_job_that_ignores_the_first(checkout):
    ignores = "import signal\nsignal.signal(signal.SIGINT, lambda *_: open('.cache/ignored', 'w').close())"
    checkout.write("tests/unit/test_d.py", ignores + WAITS_ONCE)
    with checkout.start("unit") as runner:
        wait_for_file(checkout, runner, "started")
        runner.send_signal(signal.SIGINT)
        wait_for_file(checkout, runner, "ignored")
        assert any(line.startswith("waiting for tests/unit") for line in runner.stdout)
        runner.send_signal(signal.SIGINT)
        assert runner.wait() == 130
    assert not (checkout.root / ".cache/finished").exists()


def test_the_jobs_of_a_killed_runner_clean_up(checkout):
    checkout.write("tests/unit/test_d.py", WAITS_ONCE)
    with checkout.start("unit") as runner:
        wait_for_file(checkout, runner, "started")
        runner.kill()
    deadline = time.monotonic() + 60
    while list(checkout.temporary.iterdir()):
        assert time.monotonic() < deadline
        time.sleep(0.05)
    assert (checkout.root / ".cache/released").exists()


@pytest.mark.needs("git")
def test_an_interrupted_run_continues_and_a_finished_one_starts_anew(checkout):
    checkout.write("tests/lab/test_waits.py", WAITS_ONCE)
    checkout.commit()
    assert "test_good.py" in interrupt(checkout, signal.SIGINT, "--resume", "lab")
    for is_repeated in (False, True):
        assert checkout.run("--resume", "lab") == (0, "2 passed, 0 failed, 0 skipped")
        assert ("test_good.py" in checkout.output) == is_repeated


@pytest.mark.needs("git")
@pytest.mark.parametrize("change", ["commit", "pytest.ini", "untracked.py"])
def test_results_of_other_sources_do_not_count(checkout, change):
    checkout.commit()
    checkout.run("unit")
    if change == "commit":
        checkout.commit()
    else:
        checkout.write(change, "# changed\n")
    checkout.run("--resume", "unit")
    assert "0 of 1 jobs have already passed" in checkout.output


@pytest.mark.needs("git")
def test_a_lab_file_is_repeated_only_if_something_that_it_reads_has_changed(checkout):
    checkout.write("docs/page.md", "")
    checkout.write("tests/lab/servers.py", "")
    checkout.write("tests/lab/test_page.py", 'def test_it(): open("docs/page.md").close()')
    checkout.write("tests/lab/test_servers.py", "import servers\ndef test_it(): pass")
    checkout.write("tests/lab/test_unfinished.py", "import os\ndef test_it(): os._exit(1)")
    checkout.commit()
    checkout.run("lab")
    checkout.write("docs/page.md", "changed")
    checkout.write("tests/lab/servers.py", "# changed")
    checkout.write("tests/lab/test_unfinished.py", "def test_it(): pass")
    checkout.commit()
    assert checkout.run("--resume", "lab") == (0, "4 passed, 0 failed, 0 skipped")
    assert re.findall(r" s  tests/lab/(\w+)", checkout.output) == ["test_page", "test_servers", "test_unfinished"]


@pytest.mark.needs("git")
def test_a_job_whose_input_changes_while_it_runs_is_not_saved(checkout):
    checkout.write("product.py", "")
    checkout.write("tests/lab/test_good.py", "def test_it(): open('product.py', 'w').close()")
    checkout.commit()
    checkout.run("lab")
    assert list(checkout.root.glob(".cache/tests/*.passed")) == []


def test_guests_after_the_quick_tier_boot_a_built_kernel_except_the_sample(checkout):
    for name, kernel in {"good": "", "later": "new", "sample": ""}.items():
        test = f"import os\ndef test_it(): assert os.environ['LVS_LAB_GUEST_KERNEL'] == {kernel!r}"
        checkout.write(f"tests/lab/test_{name}.py", test)
    tiers = {"tests/lab": "ci", "tests/lab/test_good.py": "quick"}
    checkout.declare_tiers(tiers, fast_kernel={"tests/lab": True, "tests/lab/test_sample.py": False})
    (checkout.root / ".cache/built-kernel").mkdir(parents=True)
    assert checkout.run("lab") == (0, "3 passed, 0 failed, 0 skipped")


def test_a_quick_test_that_needs_much_processor_time_is_named(checkout):
    checkout.write("tests/unit/test_d.py", BUSY)
    assert checkout.run("unit") == (0, "2 passed, 0 failed, 0 skipped")
    assert re.findall(r"(?m)^ +[\d.]+ (tests\S+)$", checkout.output) == ["tests.unit.test_d::test_it"]


@pytest.mark.needs("git")
def test_what_failed_or_did_not_run_is_not_saved(checkout):
    checkout.write("tests/unit/test_d.py", NEEDS_ROOT)
    checkout.commit()
    assert checkout.run("unit", LACKS="root") == (0, "1 passed, 0 failed, 1 skipped")
    for _attempt in range(2):
        assert checkout.run("--resume", "unit") == (1, "1 passed, 1 failed, 0 skipped")
        assert "0 of 1 jobs have already passed" in checkout.output


def test_help_lists_the_parts_and_a_wrong_name_points_to_it(checkout):
    assert checkout.run("--help") == (0, "  lab          real kernels")
    assert checkout.run("lba") == (1, "run-tests: lba is neither a part nor a path with tests; --help lists the parts")


def test_simulations_after_the_quick_tier_run_at_a_low_priority(checkout):
    checkout.write(
        "tests/scenarios/test_d.py", f"import os\ndef test_it(): assert os.nice(0) == {min(os.nice(0) + 7, 19)}"
    )
    checkout.declare_tiers({"tests/scenarios/test_d.py": "ci"})
    assert checkout.run("scenarios") == (0, "2 passed, 0 failed, 0 skipped")


@pytest.mark.parametrize(
    ("part", "text", "last"),
    [
        ("unit", FAILS_ONCE, "1 passed, 1 failed, 0 skipped"),
        ("scenarios", "def test_it(): assert False", "1 passed, 1 failed, 0 skipped"),
        ("lab", "def test_it(): assert False", "1 passed, 1 failed, 0 skipped"),
        ("lab", "import pytest\ndef test_it(): pytest.skip()", "1 passed, 0 failed, 1 skipped"),
        ("lab", "import os\ndef test_it(): os._exit(0)", "1 passed, 1 failed, 0 skipped"),
        ("lab", "import pytest\ndef test_it(): pytest.exit('', 0)", "2 passed, 1 failed, 0 skipped"),
        (
            "lab",
            "def test_before(): assert not os.path.exists('.cache/ran')" + FAILS_ONCE,
            "2 passed, 1 failed, 0 skipped",
        ),
    ],
    ids=[
        "a pure test gets no second try",
        "in the background",
        "fails twice",
        "skipped",
        "pytest dies",
        "pytest.exit",
        "each attempt fails",
    ],
)
def test_what_is_red(checkout, part, text, last):
    checkout.write(f"tests/{part}/test_d.py", text)
    assert checkout.run(part) == (1, last)


def test_a_tier_runs_its_own_tests_and_those_below(checkout):
    checkout.write("tests/unit/test_d.py", "def test_slow(): pass\ndef test_slowest(): assert False")
    checkout.declare_tiers({"tests/unit/test_d.py": {"*": "ci", "test_slowest": "all"}})
    assert checkout.run("--tier", "ci", "unit") == (0, "2 passed, 0 failed, 0 skipped")
    assert checkout.run("unit") == (1, "2 passed, 1 failed, 0 skipped")


@pytest.mark.parametrize(
    ("tiers", "message"),
    [
        ({"tests/unit/test_good.py": {"test_old": "quick"}}, "tests/unit/test_good.py has no test test_old"),
        ({"tests/unit/test_old.py": "ci"}, "tests/unit/test_old.py does not exist"),
        ({"tests/unit": "fast"}, "tests/unit has an unknown tier"),
    ],
)
def test_a_wrong_entry_fails_the_run(checkout, tiers, message):
    checkout.declare_tiers(tiers)
    assert checkout.run("unit")[0] == 1
    assert f"tests/tiers.yml: {message}" in checkout.output


def test_what_the_machine_cannot_run_is_named_and_not_set_up(checkout):
    assert checkout.run("unit", "lab", LACKS="ptrace") == (0, "1 passed, 0 failed, 1 skipped")
    assert "NOT RUN on this machine:\n  needs ptrace: it is missing\n        1 of: real kernels\n" in checkout.output
    assert "setup: packages" not in checkout.output
    assert checkout.run("lab", LACKS="ptrace") == (1, "0 passed, 0 failed, 1 skipped")


@pytest.mark.parametrize(("part", "need"), [("lab", "ptrace"), ("unit", "root")])
def test_the_strict_switch_makes_an_unmet_need_a_failure(checkout, part, need):
    checkout.write("tests/unit/test_d.py", NEEDS_ROOT)
    assert checkout.run("scenarios", part, LACKS=need, LVS_TESTS_STRICT="1")[0] == 1
    assert f"needs {need}: it is missing" in checkout.output
