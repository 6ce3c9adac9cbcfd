//! Draws a path of the search in `pbft_states` as a space-time diagram.

use testbed::{NodeId, Recording};

use super::cast::CORRECT;
use super::faulty::{NAMES, VIEWS};
use super::pbft_states::{Execution, Move, Pbft, State};
use super::pbft_steps::{Action, Input, Votes};

const FAULTY: NodeId = 0;

#[derive(Default)]
struct Diagram {
    run: Recording,
    /// The messages of the correct replicas, each with the index of its sender.
    sent: Vec<(usize, String)>,
    /// The view of the faulty replica's last step.
    led: Option<usize>,
}

/// Draws the moves from the first state on. The search does not tell equal replicas apart; here the
/// first one moves.
pub(super) fn picture(pbft: &mut Pbft, moves: &[Move]) -> Recording {
    let mut diagram = Diagram::default();
    diagram.run.name(FAULTY, "faulty");
    for id in (0..CORRECT).map(node) {
        diagram.run.name(id, format!("replica {id}"));
    }

    let mut state = State::default();
    let mut executed = Vec::new();
    for step in moves {
        let Some(at) = state.members.iter().position(|&one| one == step.before) else {
            break;
        };
        state.members[at] = step.after;
        diagram.input(at, step);
        diagram.actions(at, pbft.actions(step));

        for execution in pbft.possible_executions(&state) {
            if !executed.contains(&execution.request) {
                executed.push(execution.request);
                let Execution { at, view, .. } = execution;
                diagram.votes(at, "Commit", view, execution.voted, execution.commits);
                let news = format!("executes {}", NAMES[execution.request]);
                diagram.run.set_state(node(at), news);
                diagram.run.mark(node(at));
            }
        }
    }
    diagram.run
}

impl Diagram {
    fn input(&mut self, at: usize, step: &Move) {
        let view = step.view;
        let message = match step.input {
            Input::Prepares(request, votes) => {
                return self.votes(at, "Prepare", view, request, votes);
            }
            Input::Timeout => return self.run.step(node(at), "a timeout"),
            Input::PrePrepare(request) => label("PrePrepare", view, request),
            Input::NewView(Some(request)) => {
                format!("NewView {} with {}", VIEWS[view], NAMES[request])
            }
            Input::NewView(None) => format!("NewView {}, empty", VIEWS[view]),
        };
        self.send_from_faulty(at, view, message);
    }

    fn send_from_faulty(&mut self, at: usize, view: usize, message: String) {
        if self.led != Some(view) {
            self.led = Some(view);
            self.run.step(FAULTY, format!("leads view {}", VIEWS[view]));
        }
        self.run.send(FAULTY, &message);
        self.run.receive(node(at), FAULTY, message);
    }

    /// Draws the arrival of the other correct replicas' votes. The faulty replica's vote is drawn
    /// only if there are none.
    fn votes(
        &mut self,
        at: usize,
        kind: &str,
        view: usize,
        request: usize,
        (count, is_mixed): Votes,
    ) {
        let senders = |request| {
            let message = label(kind, view, request);
            let sent = self.sent.iter();
            sent.filter(move |(from, sent)| *from != at && *sent == message)
        };
        let opposed = senders(1 - request).take(usize::from(is_mixed));
        let votes: Vec<_> = opposed
            .chain(senders(request).take(count))
            .cloned()
            .collect();
        if votes.is_empty() {
            self.send_from_faulty(at, view, label(kind, view, request));
        }
        for (from, message) in votes {
            self.run.receive(node(at), node(from), message);
        }
    }

    fn actions(&mut self, at: usize, actions: &[Action]) {
        self.run.set_state(node(at), texts(actions));
        for &action in actions {
            let message = match action {
                Action::Prepares(view, request) => label("Prepare", view, request),
                Action::Commits(view, request) => label("Commit", view, request),
                Action::Asks(..) | Action::Enters(_) => continue,
            };
            self.run.send(node(at), &message);
            self.sent.push((at, message));
        }
    }
}

fn node(at: usize) -> NodeId {
    at as NodeId + 1
}

fn label(kind: &str, view: usize, request: usize) -> String {
    format!("{kind} {} in {}", NAMES[request], VIEWS[view])
}

fn texts(actions: &[Action]) -> String {
    let text = |action: &Action| match *action {
        Action::Prepares(view, request) => {
            format!("prepares {} in {}", NAMES[request], VIEWS[view])
        }
        Action::Commits(view, request) => format!("commits {} in {}", NAMES[request], VIEWS[view]),
        Action::Asks(view, _) => format!("asks for view {}", VIEWS[view]),
        Action::Enters(view) => format!("enters view {}", VIEWS[view]),
    };
    actions.iter().map(text).collect::<Vec<_>>().join(", ")
}
