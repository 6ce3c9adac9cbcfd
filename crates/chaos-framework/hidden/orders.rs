//! A brute-force checker that tries all orders, to compare the checker under test with.

use std::fmt::{self, Debug};

use testbed::strategy::{BoxedStrategy, Just, Strategy, vec};

use super::script::{VerdictKind, kind_of};
use crate::{History, LinearizabilityChecker, Model};

const CLIENTS: usize = 4;
/// An operation is invoked, takes effect, and ends.
const MOVES_PER_OPERATION: usize = 3;

/// The next move of one client. An idle client invokes `op`. Otherwise, its operation takes effect,
/// or ends if it already has.
#[derive(Debug, Clone)]
pub(super) struct Choice<O> {
    pub(super) client: usize,
    pub(super) op: O,
    /// The result is computed from the state this many operations ago, so 0 gives the correct one.
    pub(super) stale: usize,
    /// Whether an operation that ends now returns, rather than staying open.
    pub(super) returns: bool,
}

/// Hides a generated value from the failure message, which shows the resulting history instead.
#[derive(Clone)]
pub(super) struct Drawn<T>(pub(super) T);

impl<T> Debug for Drawn<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the history above")
    }
}

/// Generates the choices for about nine operations at most. One result in six is stale, and one
/// operation in eight stays open.
pub(super) fn choices<O: Clone + Debug + 'static>(
    op: impl Strategy<Value = O>,
) -> BoxedStrategy<Vec<Choice<O>>> {
    // Of the 18 values, the last three make a result stale by one, two or three operations.
    let stale = (0..18_usize).prop_map(|draw| draw.saturating_sub(14));
    let returns = (0..8_u64).prop_map(|draw| draw > 0);
    vec(choice(op, stale, returns), 0..9 * MOVES_PER_OPERATION + 1)
}

/// Generates the choices for up to about 14 operations with correct results, a third of which stay
/// open.
pub(super) fn correct_choices<O: Clone + Debug + 'static>(
    op: impl Strategy<Value = O>,
) -> BoxedStrategy<Vec<Choice<O>>> {
    let returns = (0..3_u64).prop_map(|draw| draw > 0);
    vec(choice(op, Just(0), returns), 0..14 * MOVES_PER_OPERATION)
}

fn choice<O: Clone + Debug + 'static>(
    op: impl Strategy<Value = O>,
    stale: impl Strategy<Value = usize>,
    returns: impl Strategy<Value = bool>,
) -> BoxedStrategy<Choice<O>> {
    (0..CLIENTS, op, stale, returns).prop_map(|(client, op, stale, returns)| Choice {
        client,
        op,
        stale,
        returns,
    })
}

struct Operation<M: Model> {
    op: M::Op,
    /// The result, unless the operation is open.
    result: Option<M::Ret>,
    /// The operations that had returned when this one was invoked.
    predecessors: Vec<usize>,
}

enum Client<R> {
    Idle,
    Invoked { number: usize },
    Applied { number: usize, result: R },
}

/// One history in three forms: for the submission, for the brute-force search, and for a reader.
struct Recording<M: Model> {
    history: History<M::Op, M::Ret>,
    operations: Vec<Operation<M>>,
    text: String,
}

impl<M: Model> Recording<M> {
    fn new(model: &M, choices: &[Choice<M::Op>]) -> Self {
        let mut recording = Self {
            history: History::new(),
            operations: Vec::new(),
            text: String::new(),
        };
        let mut states = vec![model.init()];
        let mut clients = [const { Client::Idle }; CLIENTS];
        for choice in choices {
            clients[choice.client] = match &clients[choice.client] {
                Client::Idle => Client::Invoked {
                    number: recording.invoke(choice.client, &choice.op),
                },
                &Client::Invoked { number } => {
                    let op = &recording.operations[number].op;
                    let latest = states.len() - 1;
                    let (_, result) = model.apply(&states[latest.saturating_sub(choice.stale)], op);
                    let (next, _) = model.apply(&states[latest], op);
                    states.push(next);
                    Client::Applied { number, result }
                }
                Client::Applied { number, result } => {
                    if choice.returns {
                        recording.complete(*number, result);
                    }
                    Client::Idle
                }
            };
        }
        recording
    }

    fn invoke(&mut self, client: usize, op: &M::Op) -> usize {
        let number = self.operations.len();
        self.history.invoke(client as u64, op.clone());
        self.operations.push(Operation {
            op: op.clone(),
            result: None,
            predecessors: self.returned().collect(),
        });
        self.text += &format!("\n  operation {number} begins: {op:?}");
        number
    }

    fn complete(&mut self, number: usize, result: &M::Ret) {
        self.history.ok(number, result.clone());
        self.operations[number].result = Some(result.clone());
        self.text += &format!("\n  operation {number} returns {result:?}");
    }

    fn returned(&self) -> impl Iterator<Item = usize> {
        (0..self.operations.len()).filter(|&number| self.operations[number].result.is_some())
    }

    /// Checks the history with the default budget, and then with one that may run out halfway.
    fn check_verdict(&self, model: &M, expected: VerdictKind) -> Result<(), String>
    where
        M: Clone + Debug,
    {
        let mismatch = |actual: VerdictKind, budget: &str| {
            Err(format!(
                "got the verdict {actual} with {budget}, but trying all orders gives {expected}, \
                 for {model:?} and this history, where operations without a return stay open:{}",
                self.text
            ))
        };
        let checker = LinearizabilityChecker::new(model.clone());
        let actual = kind_of(&checker.check(&self.history));
        if actual != expected {
            return mismatch(actual, "the default budget");
        }

        let budget = self.operations.len() as u64;
        let actual = kind_of(&checker.with_budget(budget).check(&self.history));
        if actual != expected && actual != VerdictKind::Unknown {
            return mismatch(actual, &format!("a budget of {budget}, in a second check"));
        }
        Ok(())
    }

    /// Tries all orders, which takes exponential time.
    fn brute_force(&self, model: &M) -> VerdictKind {
        let mut stack = vec![(model.init(), vec![false; self.operations.len()])];
        while let Some((state, placed)) = stack.pop() {
            if self.returned().all(|number| placed[number]) {
                return VerdictKind::Linearizable;
            }
            for (number, operation) in self.operations.iter().enumerate() {
                if placed[number] || operation.predecessors.iter().any(|&other| !placed[other]) {
                    continue;
                }
                let (next, result) = model.apply(&state, &operation.op);
                if operation.result.is_none() || operation.result == Some(result) {
                    let mut placed = placed.clone();
                    placed[number] = true;
                    stack.push((next, placed));
                }
            }
        }
        VerdictKind::Violation
    }
}

/// Checks that the checker and the brute-force search agree on the history of these choices.
pub(super) fn check_against_brute_force<M: Model + Clone + Debug>(
    model: &M,
    choices: &[Choice<M::Op>],
) -> Result<(), String> {
    let recording = Recording::new(model, choices);
    recording.check_verdict(model, recording.brute_force(model))
}

/// Checks that the checker accepts a history without stale results. Such a history needs no
/// brute-force search, so it may be longer.
pub(super) fn check_accepted<M: Model + Clone + Debug>(
    model: &M,
    choices: &[Choice<M::Op>],
) -> Result<(), String> {
    Recording::new(model, choices).check_verdict(model, VerdictKind::Linearizable)
}
