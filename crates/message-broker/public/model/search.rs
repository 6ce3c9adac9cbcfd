//! Searches random runs for one that breaks a rule, and shortens it.

use test_kit::{for_seeds, shrink};

use super::calls::{
    ACK_TIMEOUT_SECS, Action, Call, PARTITIONS, RETENTION_SECS, Record, SESSION_SECS, Settings,
    T2_RETENTION_SECS, TOPICS,
};
use super::client::if_implemented;
use super::driver::{Driver, Outcome};
use super::generator::Generator;
use super::ledger::Ledger;
use super::trace::Trace;
use crate::DeliverySemantics;

const CALLS_PER_RUN: usize = 60;

/// One call, with everything that is needed to judge it.
pub struct Step<'a> {
    pub settings: Settings,
    pub call: &'a Call,
    pub outcome: &'a Outcome,
    /// The ledger before the call, except that it knows of any rebalance and new dead letters.
    pub before: &'a Ledger,
    pub after: &'a Ledger,
    /// A new message that the call has mistaken for a duplicate, and not stored.
    pub not_stored: Option<Record>,
}

impl Step<'_> {
    pub fn delivered(&self) -> &[Record] {
        match (self.call, self.outcome) {
            (Call::By(..), Ok(records)) => records,
            _ => &[],
        }
    }
}

/// Returns an explanation if the step breaks a rule.
pub type Check = fn(&Step<'_>) -> Result<(), String>;

pub struct Rule {
    /// The number of runs, whose seeds count up from 0.
    pub runs: u64,
    /// The semantics under which the rule holds. Each run uses one of them.
    pub semantics: &'static [DeliverySemantics],
    pub checks: &'static [Check],
}

/// Makes one run for each seed, and checks the rule after every call.
pub fn search(rule: &Rule, trace: &Trace) -> Result<(), String> {
    let mut verdict = Ok(());
    for_seeds(rule.runs, |random| {
        if verdict.is_err() {
            return;
        }
        let mut generator = Generator::new(random.clone());
        let settings = generator.settings(rule.semantics);
        let new_run = || Run::new(random.seed(), settings, rule.checks, trace);
        let mut run = new_run();
        if let Err(failure) = run.explore(&mut generator) {
            let shortest = shrink(run.calls, |calls| {
                let mut run = new_run();
                calls.iter().try_for_each(|call| run.step(call.clone()))
            });
            // A mistake that depends on the order of a hash map may not show again.
            verdict = Err(shortest.err().map_or(failure, |(_, shorter)| shorter));
        }
    });
    verdict
}

struct Run<'a> {
    settings: Settings,
    checks: &'a [Check],
    trace: &'a Trace,
    driver: Driver,
    ledger: Ledger,
    calls: Vec<Call>,
    /// Whether a cleanup has left old messages behind, a repeated id was stored again, or a seek
    /// has gone beyond the end of the log. None of these breaks an essential rule, but the ledger
    /// cannot follow, so the run ends.
    is_abandoned: bool,
}

impl<'a> Run<'a> {
    fn new(seed: u64, settings: Settings, checks: &'a [Check], trace: &'a Trace) -> Self {
        trace.restart(format!(
            "Seed {seed}, {settings:?}\nAcknowledgements time out after {ACK_TIMEOUT_SECS} s and \
             sessions after {SESSION_SECS} s. Retention is {RETENTION_SECS} s, or \
             {T2_RETENTION_SECS} s in t2.\nThe partitions are {PARTITIONS:?}, and t:0[3] means \
             offset 3 of t:0. The calls were:"
        ));
        Self {
            settings,
            checks,
            trace,
            driver: Driver::new(settings),
            ledger: Ledger::default(),
            calls: Vec::new(),
            is_abandoned: false,
        }
    }

    /// Makes random calls, and then lets ann read everything that is left.
    fn explore(&mut self, generator: &mut Generator) -> Result<(), String> {
        for _ in 0..CALLS_PER_RUN {
            self.step(generator.call(&self.ledger, self.settings))?;
        }
        self.step(Call::By("bob", Action::Leave))?;
        self.step(Call::By("cat", Action::Leave))?;
        self.step(Call::By(
            "ann",
            Action::Join(TOPICS, self.settings.semantics),
        ))?;
        self.step(Call::By("ann", Action::PollAndAcknowledgeAll))
    }

    /// The number of messages that a new group receives.
    fn message_count(&mut self) -> usize {
        let group = format!("counter {}", self.calls.len());
        self.driver.message_count(&group)
    }

    /// Makes a call, updates the ledger, and checks the rule.
    fn step(&mut self, mut call: Call) -> Result<(), String> {
        if self.is_abandoned {
            return Ok(());
        }

        // Only later members may ask for other semantics, because the first member decides.
        if let Call::By(consumer, Action::Join(_, semantics)) = &mut call
            && self.ledger.live_members.keys().all(|it| it == consumer)
        {
            *semantics = self.settings.semantics;
        }

        self.calls.push(call.clone());
        self.trace.push(&format!("\n  {call:?}"));
        let outcome = if call.is_optional() {
            if_implemented(|| self.driver.perform(&call))
        } else {
            Some(self.driver.perform(&call))
        };
        let Some(outcome) = outcome else {
            self.trace.push(" -> not implemented");
            return Ok(());
        };
        match &outcome {
            Ok(records) if records.is_empty() => self.trace.push(" -> Ok"),
            Ok(records) => self.trace.push(&format!(" -> {records:?}")),
            Err(error) => self.trace.push(&format!(" -> {error:?}")),
        }

        let status = self.driver.status();
        self.ledger.note_side_effects(&call, &status);
        let before = self.ledger.clone();
        self.ledger.status = status;
        match &outcome {
            Ok(records) => self.ledger.note_success(&call, records, self.settings),
            Err(_) => self.ledger.note_refusal(&call),
        }
        let mut not_stored = None;
        if let Call::Publish { .. } = call
            && let Some(record) = self.ledger.find_shared_place()
            && self.message_count() < self.ledger.entries.len()
        {
            not_stored = Some(record);
            // This breaks only the rule against losses, so the others must not expect the message.
            self.ledger.forget_shared_places();
        }
        self.is_abandoned = match call {
            Call::Cleanup => self.message_count() > self.ledger.entries.len(),
            Call::Publish { .. } => outcome
                .iter()
                .flatten()
                .any(|it| !self.ledger.has_place(it)),
            Call::By(_, Action::Seek(at, to)) => outcome.is_ok() && to > self.ledger.end(at),
            _ => false,
        };

        let step = Step {
            settings: self.settings,
            call: &call,
            outcome: &outcome,
            before: &before,
            after: &self.ledger,
            not_stored,
        };
        let verdict = self.checks.iter().try_for_each(|check| check(&step));
        // A report may cut a long trace short, so the decisive call also comes first.
        verdict
            .map_err(|reason| format!("{reason}\nThe last call: {call:?}\n{}", self.trace.text()))
    }
}
