//! Each kind of search makes its shortest failing run alone when `cargo xtask replay` asks for it.
//!
//! A test here starts this program again, with only itself and with [`INNER`] set. It is then the
//! failing test.

use std::time::Duration;

use processes::rerun::{Line, Program, Rerun};
use testbed::sim::{Io, RequestId, Search, Service, Sim};
use testbed::strategy::{any, vec};
use testbed::{Boot, Bounds, Cluster, Effects, Network, NodeId, Process, Step, Steps, ms};

use crate::assertions::assert_has;

const INNER: &str = "IS_THE_FAILING_TEST";

/// Returns the program that runs `test`. In the inner process it runs that, and does not return.
fn program(test: impl FnOnce()) -> Program {
    if std::env::var_os(INNER).is_some() {
        test();
        std::process::exit(0);
    }
    let name = std::thread::current().name().unwrap().to_owned();
    let mut program = Program::default().with(INNER, 1);
    program.path = std::env::current_exe().unwrap();
    program.arguments = ["--exact", &name, "--nocapture", "--format=terse"]
        .map(String::from)
        .to_vec();
    (program.folder, program.limit, program.memory_mib) =
        (".".into(), Duration::from_secs(120), 4096);
    program
}

fn replay(failing_test: impl FnOnce()) -> Rerun {
    let program = program(failing_test);
    let journal = tempfile::NamedTempFile::new().unwrap();
    let rerun = program.run_shortest(journal.path()).unwrap();
    assert!(!rerun.finished.has_passed(), "{rerun:#?}");
    rerun
}

/// Returns each printed line, prefixed with the node that was being called.
fn prints(rerun: &Rerun) -> Vec<String> {
    let mut node = "";
    let lines = rerun.transcript.lines.iter().filter_map(|line| match line {
        Line::Print(text) => Some(format!("{node}: {text}")),
        Line::Call(name, _) => {
            node = name;
            None
        }
    });
    lines.collect()
}

/// Compares a correct sum with one that calls `bug` and goes wrong from 200 on.
fn compare_sums(bug: fn()) {
    testbed::compare(
        "sums",
        100,
        || vec(any::<u8>(), 1..9),
        move |calls: &[u8]| {
            testbed::lockstep_with(calls, |number, right, found| {
                println!("adds {number}");
                if *number >= 200 {
                    bug();
                }
                right.equal("the number", number, "it is kept");
                found.equal("the number", number.min(&199), "it is kept");
                Step::Compare
            })
        },
    );
}

#[test]
fn a_comparison_makes_only_its_fewest_calls_and_skips_one_that_passed() {
    let rerun = replay(|| {
        testbed::property("passes", 50, any::<u8>(), |_| {
            println!("passes");
            Ok(())
        });
        compare_sums(|| {});
    });
    assert_eq!(prints(&rerun), ["call 1: adds 200"]);
    assert_eq!(
        rerun.result,
        "after these calls:\n  200\nthe number\n  got:      199\n  expected: \
         200\n  why:      it is kept"
    );
}

#[test]
fn a_comparison_that_hangs_ends_with_the_call_that_does_not_return() {
    let rerun = replay(|| compare_sums(std::thread::park));
    assert!(
        rerun.needs_a_debugger() && !rerun.finished.has_ended,
        "{rerun:#?}"
    );
    let prints = prints(&rerun);
    let (_, number) = prints.last().unwrap().rsplit_once(' ').unwrap();
    let number: u8 = number.parse().unwrap();
    assert!(
        number >= 200 && prints.len() < 9,
        "expected one list of calls: {prints:?}"
    );
}

#[test]
fn a_property_gets_only_its_smallest_value() {
    let rerun = replay(|| {
        testbed::property("small", 100, any::<u8>(), |number| {
            println!("gets {number}");
            assert!(number < 77, "too large");
            Ok(())
        });
    });
    assert_eq!(prints(&rerun), ["the input: gets 77"]);
}

#[test]
fn a_test_that_needs_what_its_search_has_counted_is_run_whole() {
    let rerun = replay(|| {
        let runs = std::cell::Cell::new(0);
        testbed::property("counts", 3, any::<u8>(), |_| {
            runs.set(runs.get() + 1);
            Ok(())
        });
        panic!("after {} runs", runs.get());
    });
    assert_eq!(rerun.result, "after 4 runs");
}

/// Node 1 sends 1 and then 2, and the receiver panics if 2 comes first.
struct Ordered(u8);

impl Process for Ordered {
    type Message = u8;
    type Timer = ();
    type Input = ();
    type Durable = ();

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        if fx.id() == 1 {
            fx.send(2, 1);
            fx.send(2, 2);
        }
    }

    fn on_message(&mut self, _: NodeId, number: u8, _: &mut Effects<Self>) {
        println!("gets {number}");
        self.0 += 1;
        assert!(number <= self.0, "a gap");
    }
}

const GAP: &str = "node 2 gets 2 from 1";

#[test]
fn a_cluster_makes_only_the_shrunk_run_in_which_a_node_panics() {
    let rerun = replay(|| {
        Cluster::new(2, |_: Boot<()>| Ordered(0)).explore("order", 200, |world| {
            world.network(Network::new().delay(ms(1), ms(1)).loss(0.1));
            world.run_for(ms(10))
        });
    });
    assert_eq!(prints(&rerun), ["node 2: gets 2"]);
    let parts = [
        GAP,
        "the submission panics: a gap",
        "1 from 1 to 2 is lost",
        "brings this run back",
    ];
    assert_has(&rerun.result, &parts);
}

#[test]
fn an_exhaustive_search_replays_only_the_failing_order() {
    let rerun = replay(|| {
        Cluster::new(2, |_: Boot<()>| Ordered(0)).exhaust(&Bounds::new(), |_| Ok(()));
    });
    assert_eq!(prints(&rerun), ["node 2: gets 2"]);
    assert!(rerun.result.starts_with(GAP), "{}", rerun.result);
}

#[test]
fn a_state_search_replays_only_the_failing_path() {
    let rerun = replay(|| {
        testbed::every_state(1, 100, |number: &u32, steps: &mut Steps<u32>| {
            println!("visits {number}");
            assert!(*number != 9, "nine");
            steps.add(number + 1, || "add".to_owned());
            steps.add(number * 3, || "triple".to_owned());
            Ok(())
        });
    });
    let expected = [
        "state 0: visits 1",
        "state 1: visits 3",
        "the last state: visits 9",
    ];
    assert_eq!(prints(&rerun), expected);
}

/// Sends requests to node 1, which panics if one is late and finds it restarted.
struct Fragile {
    has_restarted: bool,
}

impl Service for Fragile {
    type Message = Duration;
    type Timer = ();
    type Request = ();
    type Response = ();
    type Record = ();

    fn on_request(&mut self, _: RequestId, (): (), io: &mut Io<'_, Self>) {
        io.send(1, io.now());
    }

    fn on_message(&mut self, _: NodeId, sent_at: Duration, io: &mut Io<'_, Self>) {
        assert!(!self.has_restarted || io.now() < sent_at + ms(10), "late");
    }
}

#[test]
fn a_sim_replays_the_reported_run_with_the_numbers_of_its_steps() {
    let search = || {
        let sim = Sim::new(2, |boot| Fragile {
            has_restarted: boot.restarts > 0,
        });
        sim.request(|_, _| ()).seed(1).search(Search::Runs(200))
    };
    let rerun = replay(|| {
        search().unwrap();
    });
    let calls = rerun.transcript.lines.iter().filter_map(|line| match line {
        Line::Call(_, call) => Some(call.clone()),
        _ => None,
    });

    let failure = search().unwrap_err();
    let (_broken, events) = failure.schedule.split_last().unwrap();
    let expected = events
        .iter()
        .map(|event| format!("{} [step {}]", event.what, event.step));
    assert_eq!(
        calls.collect::<Vec<_>>(),
        expected.collect::<Vec<_>>(),
        "{failure}"
    );
}

/// Passes a countdown from node to node, and calls its function in each step.
struct Countdown(fn());

impl Process for Countdown {
    type Message = u8;
    type Timer = ();
    type Input = ();
    type Durable = ();

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        if fx.id() == 1 {
            fx.send(2, 100);
        }
    }

    fn on_message(&mut self, from: NodeId, number: u8, fx: &mut Effects<Self>) {
        println!("gets {number}");
        self.0();
        if number > 1 {
            fx.send(from, number - 1);
        }
    }
}

/// Searches with a limit of three seconds for each of a run's hundred steps.
fn search_countdown(step: fn()) -> Rerun {
    let mut program = program(|| {
        let cluster = Cluster::new(2, move |_: Boot<()>| Countdown(step));
        cluster.explore("countdown", 1, |world| world.run_for(ms(10_000)));
    });
    program.limit = Duration::from_secs(3);
    let journal = tempfile::NamedTempFile::new().unwrap();
    program.run_search(journal.path(), &|| {}).unwrap()
}

#[test]
fn a_long_search_is_not_a_hang() {
    let rerun = search_countdown(|| std::thread::sleep(ms(50)));
    assert!(rerun.finished.has_passed(), "{rerun:#?}");
    assert!(rerun.finished.output.contains("gets 1\n"), "{rerun:#?}");
}

#[test]
fn a_search_ends_with_the_step_that_does_not_return() {
    let rerun = search_countdown(std::thread::park);
    assert!(!rerun.finished.has_ended, "{rerun:#?}");
    assert_eq!(prints(&rerun), ["node 2: gets 100"]);
}

#[test]
fn a_test_whose_time_runs_out_between_short_runs_is_slow() {
    let mut program = program(|| {
        testbed::property("slow", 1_000, any::<u64>(), |_| {
            std::thread::sleep(ms(20));
            Ok(())
        });
    });
    program.limit = Duration::from_secs(4);
    let journal = tempfile::NamedTempFile::new().unwrap();
    let rerun = program.run_shortest(journal.path()).unwrap();
    assert!(rerun.is_slow, "{rerun:#?}");
}
