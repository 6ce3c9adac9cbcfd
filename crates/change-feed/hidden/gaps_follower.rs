//! The random runs of `gaps`. Whatever happens, a follower's records must be those that a leader
//! once had.

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use testbed::{Difference, lock};

use super::following::{Answer, Call, Following, Records};
use super::nodes::PATIENCE;
use super::script::Position;
use super::sides::SubmittedNode;
use super::{BrokenRule, Step, check, then_recovery, until_broken};

pub(super) const NO_GAP: &str = "A follower must never skip a change. A complete snapshot must \
    replace all of the follower's data. (1.4)";

/// What happens to a follower and its leaders.
pub(super) fn events() -> BoxedStrategy<Vec<Call>> {
    let answers = select(vec![
        Answer::Right,
        Answer::Right,
        Answer::Nothing,
        Answer::HalfCopy,
        Answer::LateCopy(3),
        Answer::Status(500),
        Answer::Text(""),
    ]);
    let call = prop_oneof![
        4 => select(vec![1, 3, 99, 120]).prop_map(Call::Put),
        2 => (1..40_u64).prop_map(Call::Delete),
        1 => Just(Call::PutCustomer),
        1 => Just(Call::DeleteCustomers),
        1 => Just(Call::RegisterCustomers),
        3 => select(vec![0, 1, 5]).prop_map(|kept| Call::Forget { kept }),
        2 => (0..9_usize).prop_map(|lacks| Call::NewLeader { lacks }),
        7 => (1..4_usize).prop_map(Call::Requests),
        3 => answers.prop_map(Call::Answers),
        1 => (1..4_u64).prop_map(Call::DiskFailsAt),
        1 => Just(Call::DiskWorksAgain),
        1 => any::<u64>().prop_map(|seed| Call::Restart { seed }),
    ];
    vec(call, 1..20).prop_map(|mut calls| {
        // Every run ends with a disk that fails while the follower installs a snapshot.
        calls.extend([
            Call::Answers(Answer::Right),
            Call::RegisterCustomers,
            Call::Requests(2),
            Call::DiskFailsAt(2),
            Call::NewLeader { lacks: 0 },
            Call::Requests(3),
        ]);
        calls
    })
}

/// Describes how a follower's records differ from its leader's.
fn describe_difference(records: &Records, leaders: &Records) -> String {
    let missing = leaders
        .keys()
        .filter(|place| !records.contains_key(*place))
        .count();
    let total = records.len();
    let extra = total + missing - leaders.len();
    format!("{total} records ({missing} of the leader's are missing, {extra} are not the leader's)")
}

/// Checks that the follower has the records of some point in history, no earlier than `reached`,
/// and returns that point.
fn check_no_gap(
    follower: &Following<SubmittedNode>,
    reached: Position,
) -> Result<Position, BrokenRule> {
    let (records, _) = follower.read_while_stopped();
    let script = lock(&follower.script);
    if script.customers > 0 && !follower.settings.customers {
        // The follower may have stored customers that it cannot show yet.
        return Ok(reached);
    }
    let positions = script.positions_with(&records);
    let position = positions.into_iter().find(|position| *position >= reached);
    let expected = "the records that a leader had after one of its changes, and not an older state \
        than the follower had before";
    position.ok_or_else(|| BrokenRule {
        what: "what the follower has".to_owned(),
        found: describe_difference(&records, &script.records()),
        expected: expected.to_owned(),
        rule: NO_GAP,
    })
}

fn check_recovery(follower: &mut Following<SubmittedNode>) -> Result<(), BrokenRule> {
    let records = follower.recover(PATIENCE);
    let leaders = lock(&follower.script).records();
    if records == leaders {
        return Ok(());
    }
    Err(BrokenRule {
        what: testbed::no_progress_if(
            !lock(&follower.script).positions_with(&records).is_empty(),
            "what the follower has 150 s after all faults have ended",
        ),
        found: describe_difference(&records, &leaders),
        expected: format!("the {} records of the leader", leaders.len()),
        rule: NO_GAP,
    })
}

/// Checks the follower after each call, and again once all faults have ended.
pub(super) fn check_run(calls: &[Call]) -> Result<(), Difference> {
    let registers_customers = false;
    let mut follower = Following::<SubmittedNode>::new(registers_customers);
    follower.perform(&Call::Put(3));
    follower.perform(&Call::Requests(2));
    let (records, _) = follower.read_all();
    let found = records.len();
    check(
        found == 3,
        "records of a follower after 3 changes",
        &found,
        "3, because no change may be skipped (1.4)",
    );

    let mut reached = Position {
        leader: 0,
        changes: 3,
    };
    until_broken(&then_recovery(calls), |step| match step {
        Step::Call(call) => {
            follower.perform(call);
            reached = check_no_gap(&follower, reached)?;
            Ok(())
        }
        Step::Recover => check_recovery(&mut follower),
    })
}
