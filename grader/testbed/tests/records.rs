//! Tests the record that the grader reads from each kind of failure. The secret is read once per
//! process, so the test restarts itself with the variable set.

use std::panic::{UnwindSafe, catch_unwind};
use std::process::Command;

use spacetime::failure::{Kind, Record, SECRET_VARIABLE};
use testbed::strategy::{Just, Strategy};
use testbed::{Boot, Cluster, Effects, NodeId, Process, Step, World, ms};

const SECRET: &str = "0123456789abcdef";

fn record_of(test: impl FnOnce() + UnwindSafe) -> Record {
    let panic = catch_unwind(test).expect_err("the test fails");
    let (record, plain) = Record::read(panic.downcast_ref::<String>().unwrap(), SECRET);
    assert!(!plain.contains(SECRET), "{plain}");
    record
}

struct Silent;

impl Process for Silent {
    type Message = ();
    type Timer = ();
    type Input = ();
    type Durable = ();

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Effects<Self>) {}
}

fn kind_in_a_cluster(scenario: fn(&mut World<Silent>) -> testbed::Check) -> Kind {
    let explore = move || _ = Cluster::new(1, |_: Boot<()>| Silent).explore("kinds", 1, scenario);
    record_of(explore).kind
}

fn comparison(both: fn(&&str, &mut testbed::View, &mut testbed::View) -> Step) -> Record {
    let calls = || Just(vec!["a", "b"]).boxed();
    let differs = move |calls: &[&str]| testbed::lockstep_with(calls, both);
    record_of(move || testbed::compare("records", 1, calls, differs))
}

#[test]
fn every_failure_reaches_the_grader_as_a_record() {
    if std::env::var_os(SECRET_VARIABLE).is_none() {
        let mut again = Command::new(std::env::current_exe().unwrap());
        let output = again.env(SECRET_VARIABLE, SECRET).output().unwrap();
        let printed = String::from_utf8_lossy(&output.stdout);
        assert!(printed.contains("test result: ok. 1 passed"), "{printed}");
        return;
    }

    // A record holds no marks itself, and survives a round trip through a message.
    let stall = Record::new(Kind::Stall, testbed::no_progress("x"));
    assert_eq!(stall.what, "no progress: x");
    assert_eq!(record_of(|| panic!("{stall}")), stall);

    let wrong = comparison(|call, right, found| {
        testbed::before_isolated_call(call, format_args!("{call}.tick()"));
        right.equal("time", 1, "it ticks (1.3)");
        found.equal("time", u8::from(*call == "a"), "it ticks (1.3)");
        Step::Compare
    });
    assert_eq!((wrong.kind, &*wrong.what), (Kind::WrongValue, "time"));
    assert_eq!(wrong.calls, ["b.tick()"]);
    let values = [wrong.found, wrong.expected, wrong.rule].map(Option::unwrap);
    assert_eq!(values, ["0", "1", "it ticks (1.3)"]);
    assert_eq!(comparison(|_, _, _| panic!("no")).kind, Kind::Panic);

    let kind_of = |action: String| record_of(move || testbed::check_eq(&action, 1, 2, "")).kind;
    assert_eq!(kind_of(testbed::no_progress("x")), Kind::Stall);
    assert_eq!(
        kind_of(testbed::no_progress_if(false, "x")),
        Kind::WrongValue
    );
    assert_eq!(kind_of(testbed::in_setup("x")), Kind::Setup);
    assert_eq!(kind_of(testbed::never_reached("x")), Kind::Unreached);
    assert_eq!(kind_of("no progress: x".to_owned()), Kind::WrongValue);

    let broken = kind_in_a_cluster(|world| world.expect("x", |_| false));
    assert_eq!(broken, Kind::BrokenGuarantee);
    let waited = kind_in_a_cluster(|world| world.run_until("x", ms(9), |_| false));
    assert_eq!(waited, Kind::Stall);
    let prepared = kind_in_a_cluster(|world| world.expect(&testbed::in_setup("x"), |_| false));
    assert_eq!(prepared, Kind::Setup);
}
