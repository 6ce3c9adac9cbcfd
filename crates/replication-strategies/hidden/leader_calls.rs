//! Random and scripted calls on a cluster with a single leader.

use std::fmt;
use std::iter::repeat_n;

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};

/// Node ids in the order in which they are added. They are deliberately unsorted.
pub(super) const NODES: [&str; 4] = ["c", "a", "d", "b"];

#[derive(Clone)]
pub(super) enum Call {
    /// Creates a cluster whose writes wait for this many followers, or for all if it is `None`.
    New(Option<usize>),
    AddAgain(&'static str),
    SetAvailable(&'static str, bool),
    Elect,
    Write(&'static str),
    Replicate,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Call::New(acks) => {
                let mode = match acks {
                    None => "Synchronous".to_owned(),
                    Some(0) => "Asynchronous".to_owned(),
                    Some(acks) => format!("SemiSynchronous {{ min_acks: {acks} }}"),
                };
                write!(
                    f,
                    "new({mode}) with the nodes {}; the n-th write has the value vn",
                    NODES.join(", ")
                )
            }
            Call::SetAvailable(node, available) => write!(f, "set_available({node}, {available})"),
            Call::AddAgain(node) => write!(f, "add_node({node})"),
            Call::Elect => f.write_str("elect_leader()"),
            Call::Write(key) => write!(f, "write({key})"),
            Call::Replicate => f.write_str("replicate()"),
        }
    }
}

pub(super) fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        3 => select(NODES.to_vec()).prop_map(|node| Call::SetAvailable(node, false)),
        4 => select(NODES.to_vec()).prop_map(|node| Call::SetAvailable(node, true)),
        3 => Just(Call::Elect),
        1 => select(NODES.to_vec()).prop_map(Call::AddAgain),
        8 => select(vec!["tea", "milk"]).prop_map(Call::Write),
        2 => Just(Call::Replicate),
    ];
    let new = select(vec![Some(0), Some(1), Some(2), Some(3), Some(4), None]).prop_map(Call::New);
    (new, vec(call, 1..40))
        .prop_map(|(new, calls)| [new, Call::Elect].into_iter().chain(calls).collect())
}

/// The first leader writes `alone` times without a follower, fails, and misses `missed` writes of
/// its successor. Then it answers again.
fn diverge(alone: usize, missed: usize) -> Vec<Call> {
    let [first, followers @ ..] = NODES;
    let mut calls = vec![Call::New(Some(1)), Call::Elect];
    calls.extend(followers.map(|node| Call::SetAvailable(node, false)));
    calls.extend(repeat_n(Call::Write("tea"), alone));
    calls.extend(followers.map(|node| Call::SetAvailable(node, true)));
    calls.extend([Call::SetAvailable(first, false), Call::Elect]);
    calls.extend(repeat_n(Call::Write("milk"), missed));
    calls.push(Call::SetAvailable(first, true));
    calls
}

/// The former leader stands for election again. Its successor has fewer writes, but an acknowledged
/// one.
pub(super) fn return_of_a_leader() -> BoxedStrategy<Vec<Call>> {
    let mut calls = diverge(3, 1);
    calls.push(Call::Elect);
    Just(calls).boxed()
}

/// The former leader is the only follower that gets the next write, so its copy must be complete
/// when its successor fails.
pub(super) fn former_leader_follows(alone: usize, missed: usize) -> BoxedStrategy<Vec<Call>> {
    let successor = NODES[1];
    let mut calls = diverge(alone, missed);
    calls.extend([
        Call::Write("tea"),
        Call::SetAvailable(successor, false),
        Call::Elect,
    ]);
    Just(calls).boxed()
}
