// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View};

use super::Call;
use api::{Action, Outcome, Step, System, run};

/// A system whose `check` fails at 6, 13, 20 and 27 litres, and whose `apply` panics above 30.
#[derive(Debug, Clone, Default)]
pub struct Tank {
    litres: u64,
    is_open: bool,
}

impl System for Tank {
    fn actions(&self) -> Vec<Action> {
        let fill = Action::new("fill", &[9]);
        vec![Action::new("open", &[]), Action::new("close", &[]), fill]
    }

    fn allows(&self, step: &Step) -> bool {
        match step.name {
            "open" => !self.is_open,
            _ => self.is_open,
        }
    }

    fn apply(&mut self, step: &Step) {
        match step.args[..] {
            [litres] => self.litres += litres,
            _ => self.is_open = step.name == "open",
        }
        if self.litres > 30 {
            // Unlike `panic!`, this prints no message that could be mistaken for a failed test.
            std::panic::resume_unwind(Box::new("the tank has burst"));
        }
    }

    fn check(&self) -> Result<(), String> {
        match self.litres % 7 {
            6 => Err(format!("{} litres are leaking", self.litres)),
            _ => Ok(()),
        }
    }
}

/// A history that is extended by each call, and then run again from the start.
#[derive(Default)]
pub struct History {
    start: u64,
    steps: Vec<Step>,
}

impl Side<Call> for History {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Start(litres) => {
                *self = Self {
                    start: *litres,
                    steps: Vec::new(),
                }
            }
            Call::Step(name, args) => self.steps.push(Step::new(name, args)),
        }

        let tank = Tank {
            litres: self.start,
            is_open: false,
        };
        let outcome = run(|| tank.clone(), &self.steps);

        let rule = match outcome {
            Outcome::Passed => {
                "`run` returns `Passed` if every step is allowed and no check fails. (1.4)"
            }
            Outcome::Failed(_) => {
                "`run` calls `check` before the first step and after each step. At the first error \
                 or panic it returns `Failed`, with the steps up to that point. (1.4)"
            }
            _ => {
                "`run` asks `allows` before each step. At the first step that is not allowed, it \
                 returns `NotAllowed` with that step's index, counted from 0. (1.4)"
            }
        };
        view.equal(
            "run() of these steps, on a tank that starts closed (`open` is allowed only while \
             closed, and other steps only while open; `check` fails at 6, 13, 20 and 27 litres; \
             `apply` panics above 30 litres)",
            outcome,
            rule,
        );
    }
}
