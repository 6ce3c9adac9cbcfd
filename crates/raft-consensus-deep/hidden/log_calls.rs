//! Random calls of a `RaftLog` and its `SnapshotManager`.

use std::fmt::{self, Debug, Formatter};

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};
use testbed::{Difference, Side, Step};

testbed::sides!("log_side.rs");

/// The successive leaders whose messages the log receives. Each was elected with a prefix of an
/// earlier one's log, so together they make a history that Raft could produce.
const LEADERS: [Leader; 4] = [
    Leader {
        log: &[1, 1, 1],
        committed: 2,
    },
    Leader {
        log: &[1, 1, 2, 2, 2],
        committed: 3,
    },
    Leader {
        log: &[1, 1, 2, 3],
        committed: 4,
    },
    Leader {
        log: &[1, 1, 2, 3, 5, 5, 5],
        committed: 7,
    },
];
/// The term in which the member itself leads, after all of `LEADERS`.
const OWN_TERM: u64 = 6;

struct Leader {
    /// The terms of its entries.
    log: &'static [u64],
    /// The last index that it may commit, since all later leaders have that entry.
    committed: u64,
}

impl Leader {
    fn term(&self) -> u64 {
        self.term_at(self.log.len() as u64)
    }

    fn term_at(&self, index: u64) -> u64 {
        match index {
            0 => 0,
            _ => self.log[index as usize - 1],
        }
    }
}

/// A call of the log or of its snapshots. Each `leader` is an index in `LEADERS`.
#[derive(Clone)]
pub(super) enum LogCall {
    /// The first call: an empty log, and snapshots with this threshold.
    New(usize),
    /// Entries of a leader arrive, perhaps late.
    Receive {
        leader: usize,
        previous: u64,
        entries: usize,
        commit: u64,
    },
    /// The member leads, and appends a command.
    Append,
    /// The state machine applies this many more committed entries.
    Apply(u64),
    /// Calls `create_snapshot`.
    Create,
    /// Calls `install` with a leader's snapshot up to this index.
    Install { leader: usize, index: u64 },
    /// Calls `install_snapshot` with a snapshot up to this index, at a manager without a log.
    Keep(u64),
}

impl Debug for LogCall {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match *self {
            Self::New(threshold) => write!(f, "RaftLog::new(), SnapshotManager::new({threshold})"),
            Self::Receive {
                leader,
                previous,
                entries,
                commit,
            } => {
                let leader = &LEADERS[leader];
                write!(
                    f,
                    "handle_append_entries(term: {}, prev_log_index: {previous}, prev_log_term: \
                     {}, entries of the terms {:?}, leader_commit: {commit})",
                    leader.term(),
                    leader.term_at(previous),
                    &leader.log[previous as usize..][..entries]
                )
            }
            Self::Append => write!(f, "append({OWN_TERM}, a command)"),
            Self::Apply(count) => {
                write!(f, "last_applied grows by {count}, at most to commit_index")
            }
            Self::Create => f.write_str("create_snapshot()"),
            Self::Install { leader, index } => {
                let term = LEADERS[leader].term_at(index);
                write!(f, "install(a snapshot up to index {index}, of term {term})")
            }
            Self::Keep(index) => write!(
                f,
                "install_snapshot(a snapshot up to index {index}) at a second manager"
            ),
        }
    }
}

/// Makes the calls on the logs of both sides.
pub(super) fn logs_differ(calls: &[LogCall]) -> Result<(), Difference> {
    let mut reference = reference_side::Storage::new(1);
    let mut submission = submission_side::Storage::new(1);
    testbed::lockstep_with(calls, |call, expected, actual| {
        reference.apply(call, expected);
        submission.apply(call, actual);
        // A refusal may keep or remove a conflicting entry, so correct logs can differ from then
        // on.
        match reference.has_removed_conflict || submission.has_removed_conflict {
            true => Step::Open,
            false => Step::Compare,
        }
    })
}

pub(super) fn log_calls(has_snapshots: bool) -> BoxedStrategy<Vec<LogCall>> {
    // Most messages fit, and some commit nothing.
    let often_0 = || prop_oneof![Just(0_u64), 0..8_u64];
    let receive = (0..LEADERS.len(), often_0(), 0..7_usize, often_0()).prop_map(
        |(leader, previous, entries, commit)| {
            let length = LEADERS[leader].log.len();
            let previous = previous.min(length as u64);
            LogCall::Receive {
                leader,
                previous,
                entries: entries.min(length - previous as usize),
                commit: commit.min(LEADERS[leader].committed),
            }
        },
    );
    let install = (0..LEADERS.len(), 1..8_u64).prop_map(|(leader, index)| LogCall::Install {
        leader,
        index: index.min(LEADERS[leader].committed),
    });

    // A weight of 0 leaves a call out.
    let snapshots = u32::from(has_snapshots);
    let call = prop_oneof![
        10 => receive,
        1 => Just(LogCall::Append),
        4 * snapshots => (0..6_u64).prop_map(LogCall::Apply),
        4 * snapshots => Just(LogCall::Create),
        2 * snapshots => install,
        snapshots => (1..8_u64).prop_map(LogCall::Keep),
    ];
    let threshold = select(if has_snapshots {
        vec![0, 1, 1, 3, 3, usize::MAX]
    } else {
        vec![1]
    });
    (threshold, vec(call, 1..14))
        .prop_map(|(threshold, calls)| [vec![LogCall::New(threshold)], calls].concat())
}
