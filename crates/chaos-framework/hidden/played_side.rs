// Runs the scenarios of `played.rs`. This file is included twice, with `api` as the reference and
// as the submission.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{Side, View, lock};

use super::super::{PausedTime, give_turns};
use super::{Case, FAULTS, INVARIANTS, SLEEPS, Step, Topic, TransientViolation, injects};
use api::{
    ChaosConfig, ChaosError, ChaosEvent, ChaosEventType, ChaosReport, ChaosRunner, ChaosScenario,
    ChaosStep, ClockSimulator, FailpointRegistry, FaultSpec, FaultTarget, FaultType, Invariant,
    InvariantViolation, NetworkConfig, NetworkSimulator, NodeSpec, ProcessState, SimulationMode,
};

/// The text of the error that the action `fail` returns.
const ERROR_TEXT: &str = "no money";

/// Runs each scenario twice, on a runner of its own.
pub struct Player {
    pub topic: Topic,
}

/// What the actions of a run did, with the time on the clock.
type Notes = Arc<Mutex<Vec<String>>>;
/// Whether each invariant currently holds.
type Holds = Arc<Mutex<[bool; INVARIANTS.len()]>>;

impl Side<Case> for Player {
    fn apply(&mut self, case: &Case, view: &mut View) {
        let runtime = PausedTime::new();
        runtime.run(async {
            let fixture = Fixture::new(case, self.topic).await;
            for run in ["first run", "second run"] {
                let scenario = ChaosScenario {
                    name: "case".to_owned(),
                    steps: api_steps(&case.steps, &case.steps),
                };
                let result = fixture.runner.run(scenario).await;
                let notes = std::mem::take(&mut *lock(&fixture.notes));
                match (self.topic, &result) {
                    (Topic::Steps, _) => show_steps(run, &result, &notes, view),
                    (Topic::Violations, Ok(report)) => show_violations(run, report, view),
                    (Topic::Events, Ok(report)) => {
                        show_events(run, &report.events, notes.len(), view)
                    }
                    (_, Err(error)) => {
                        panic!("the {run} returns {error:?}, expected a report (1.8)")
                    }
                }
            }
        });
    }
}

/// A runner with everything that the generated steps name.
struct Fixture {
    clock: Arc<ClockSimulator>,
    holds: Holds,
    runner: ChaosRunner,
    notes: Notes,
}

impl Fixture {
    async fn new(case: &Case, topic: Topic) -> Self {
        let config = ChaosConfig {
            seed: Some(42),
            mode: SimulationMode::Simulated,
            enable_tracing: topic == Topic::Events,
            check_invariants: case.check_invariants,
        };
        let clock = Arc::new(ClockSimulator::new(0.0));
        let runner = ChaosRunner::new(
            config,
            Arc::new(NetworkSimulator::new(NetworkConfig::default(), None)),
            Arc::clone(&clock),
            Arc::new(FailpointRegistry::new()),
        );
        let fail = || async { Err(ERROR_TEXT.to_owned()) };
        runner.register_action("fail", fail).await;

        let fixture = Self {
            runner,
            clock,
            notes: Notes::default(),
            holds: Arc::new(Mutex::new([true; INVARIANTS.len()])),
        };
        let notes = fixture.notes.clone();
        let is_even = move || lock(&notes).len().is_multiple_of(2);
        fixture.runner.register_condition("even", is_even).await;
        if !case.is_plain() {
            let node = fixture.runner.register_node("a", NodeSpec::default()).await;
            let up = move || node.state() == ProcessState::Running;
            fixture.runner.register_condition("up", up).await;
            for number in 0..INVARIANTS.len() {
                fixture.register_invariant(number).await;
            }
        }
        for ms in SLEEPS {
            fixture.register_sleep(ms).await;
        }
        for violation in &case.slips {
            tokio::spawn(break_briefly(
                violation.clone(),
                fixture.clock.clone(),
                fixture.holds.clone(),
            ));
        }
        // Let these tasks begin their sleeps before the first run starts.
        give_turns().await;
        fixture
    }

    /// Registers an invariant, and the actions that break and restore it.
    async fn register_invariant(&self, number: usize) {
        let name = INVARIANTS[number];
        let invariant = Flag {
            number,
            holds: self.holds.clone(),
        };
        self.runner.register_invariant(name, invariant).await;

        for (verb, value) in [("break", false), ("restore", true)] {
            let shared = (self.notes.clone(), self.clock.clone(), self.holds.clone());
            let action = move || {
                let (notes, clock, holds) = shared.clone();
                set(&holds, number, value);
                async move {
                    note(&notes, &clock, &format!("{verb} {name}")).await;
                    Ok(())
                }
            };
            self.runner
                .register_action(&format!("{verb} {name}"), action)
                .await;
        }
    }

    async fn register_sleep(&self, ms: u64) {
        let shared = (self.notes.clone(), self.clock.clone());
        let action = move || {
            let (notes, clock) = shared.clone();
            async move {
                clock.sleep(Duration::from_millis(ms)).await;
                note(&notes, &clock, &format!("slept {ms} ms")).await;
                Ok(())
            }
        };
        self.runner
            .register_action(&format!("sleep {ms}"), action)
            .await;
    }
}

async fn break_briefly(violation: TransientViolation, clock: Arc<ClockSimulator>, holds: Holds) {
    clock.sleep(violation.after).await;
    set(&holds, violation.invariant, false);
    clock.sleep(Duration::from_millis(1)).await;
    set(&holds, violation.invariant, true);
}

fn set(holds: &Holds, invariant: usize, value: bool) {
    lock(holds)[invariant] = value;
}

async fn note(notes: &Notes, clock: &ClockSimulator, text: &str) {
    let time = clock.now().await.saturating_sub(ClockSimulator::START);
    lock(notes).push(format!("{text} at {time:?}"));
}

/// An invariant that reads its own entry of `Holds`.
struct Flag {
    number: usize,
    holds: Holds,
}

impl Invariant for Flag {
    fn check(&self) -> Result<(), InvariantViolation> {
        if lock(&self.holds)[self.number] {
            return Ok(());
        }
        Err(InvariantViolation {
            invariant: self.name().to_owned(),
            message: "it is broken".to_owned(),
            context: HashMap::new(),
        })
    }

    fn name(&self) -> &str {
        INVARIANTS[self.number]
    }
}

fn api_steps(steps: &[Step], scenario: &[Step]) -> Vec<ChaosStep> {
    let steps = steps.iter().filter_map(|step| api_step(step, scenario));
    steps.collect()
}

/// Converts a step of `scenario`. Returns `None` if it removes a fault that is never injected.
fn api_step(step: &Step, scenario: &[Step]) -> Option<ChaosStep> {
    Some(match step {
        Step::Wait(time) => ChaosStep::Wait(*time),
        Step::Sleep { ms } => ChaosStep::Action(format!("sleep {ms}")),
        Step::Break { invariant } => ChaosStep::Action(format!("break {}", INVARIANTS[*invariant])),
        Step::Restore { invariant } => {
            ChaosStep::Action(format!("restore {}", INVARIANTS[*invariant]))
        }
        Step::Fail => ChaosStep::Action("fail".to_owned()),
        Step::CheckInvariant { invariant } => {
            ChaosStep::CheckInvariant(INVARIANTS[*invariant].to_owned())
        }
        Step::InjectFault { fault, duration } => ChaosStep::InjectFault(FaultSpec {
            id: FAULTS[*fault].to_owned(),
            fault_type: FaultType::ProcessCrash,
            target: FaultTarget::Node("a".to_owned()),
            duration: *duration,
            probability: 1.0,
        }),
        Step::RemoveFault { fault } if !injects(scenario, *fault) => return None,
        Step::RemoveFault { fault } => ChaosStep::RemoveFault(FAULTS[*fault].to_owned()),
        Step::If { then, else_ } => ChaosStep::If {
            condition: "up".to_owned(),
            then: api_steps(then, scenario),
            else_: api_steps(else_, scenario),
        },
        Step::IfEven { then, else_ } => ChaosStep::If {
            condition: "even".to_owned(),
            then: api_steps(then, scenario),
            else_: api_steps(else_, scenario),
        },
        Step::Loop { count, steps } => ChaosStep::Loop {
            count: *count,
            steps: api_steps(steps, scenario),
        },
        Step::Parallel(branches) => {
            let branches = branches.iter().map(|steps| ChaosStep::Loop {
                count: 1,
                steps: api_steps(steps, scenario),
            });
            ChaosStep::Parallel(branches.collect())
        }
    })
}

fn show_steps(
    run: &str,
    result: &Result<ChaosReport, ChaosError>,
    notes: &[String],
    view: &mut View,
) {
    view.equal(
        format!("in the {run}, the list of finished actions"),
        notes,
        "Steps run in order, each at its simulated time, and the branches of a `Parallel` step \
         run concurrently. An action that returns an error ends the run, including its other \
         branches. (1.8)",
    );

    let rule = match result {
        Ok(_) => {
            "A run in which no action fails returns a report, whose `duration` is the exact \
             simulated time of the run. (1.8)"
        }
        Err(_) => {
            "An action that returns an error ends the run with `ScenarioFailed`, which contains \
             that error's text. (1.8)"
        }
    };
    let result = match result {
        Ok(report) => format!("a report with the duration {:?}", report.duration),
        Err(ChaosError::ScenarioFailed(text)) if text.contains(ERROR_TEXT) => {
            "ScenarioFailed with the text of the action".to_owned()
        }
        Err(error) => format!("{error:?}"),
    };
    view.text(format!("the result of the {run}"), result, rule);
}

fn show_violations(run: &str, report: &ChaosReport, view: &mut View) {
    let violations = report.invariant_violations.iter();
    let mut names: Vec<&str> = violations
        .map(|violation| violation.invariant.as_str())
        .collect();
    names.sort_unstable();
    view.equal(
        format!("after the {run}, invariant_violations (their names, sorted)"),
        names,
        "A run records one violation each time a check finds that an invariant has stopped \
         holding. `CheckInvariant` steps always check, and `check_invariants` adds a check after \
         every step and whenever the time moves. (1.10)",
    );

    let rule = "`success` is true, and `verdict()` is `Ok`, exactly when the run has recorded no \
                violation of an invariant. (1.10)";
    view.equal(format!("after the {run}, success"), report.success, rule);
    let name = format!("after the {run}, verdict().is_ok()");
    view.equal(name, report.verdict().is_ok(), rule);
}

fn show_events(run: &str, events: &[ChaosEvent], actions: usize, view: &mut View) {
    for (end, event) in [("first", events.first()), ("last", events.last())] {
        let rule = "The first event of a run must be `ScenarioStarted`, and the last must be \
                    `ScenarioCompleted`. (1.11)";
        let shown = event.map_or("missing".to_owned(), kind);
        view.text(format!("the {end} event of the {run}"), shown, rule);
    }

    // The number of `StepExecuted` events is unspecified, and so is the order at one instant.
    let mut lines: Vec<(Duration, String)> = events
        .iter()
        .filter(|event| !matches!(event.event_type, ChaosEventType::StepExecuted))
        .map(|event| {
            (
                event.timestamp,
                format!("{}{}", kind(event), subject(event)),
            )
        })
        .collect();
    let in_order = lines.is_sorted_by_key(|(time, _)| *time);
    view.holds(
        format!("events are in the order of their times ({run})"),
        in_order,
        "Each event must be recorded once, and in the order in which the events happened. (1.11)",
    );
    lines.sort();
    view.equal(
        format!("in the {run}, the list of events other than StepExecuted"),
        lines
            .iter()
            .map(|(time, event)| format!("{event} at {time:?}"))
            .collect::<Vec<_>>(),
        "A run records an event when a fault begins or ends, when an invariant stops holding, and \
         after each `CheckInvariant` step. Timestamps count from the start of the run. (1.11)",
    );

    let executed = events
        .iter()
        .filter(|event| matches!(event.event_type, ChaosEventType::StepExecuted));
    view.holds(
        format!("each action has a StepExecuted event ({run})"),
        executed.count() >= actions,
        "Every step except `CheckInvariant` must be followed by a `StepExecuted` event. (1.11)",
    );
}

fn kind(event: &ChaosEvent) -> String {
    format!("{:?}", event.event_type)
}

/// The fault or invariant that the details must name. The details of other events are unspecified.
fn subject(event: &ChaosEvent) -> String {
    let names: &[&str] = match event.event_type {
        ChaosEventType::FaultInjected | ChaosEventType::FaultRemoved => &FAULTS,
        ChaosEventType::InvariantChecked | ChaosEventType::InvariantViolated => &INVARIANTS,
        _ => return String::new(),
    };
    let named = names.iter().find(|name| event.details.contains(**name));
    format!(" {}", named.unwrap_or(&"without a name in its details"))
}
