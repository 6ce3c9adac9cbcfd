//! Broken rules, and the report of a failing run.

use std::fmt;

use spacetime::failure::{Kind, Record, details_follow};
use spacetime::phrase::seed_line;

use crate::faults::instance::Fault;
use crate::report::event::Event;
use crate::report::exchange::Exchange;
use crate::report::fold::{self, Diagram, MAX_REPORT_LINES};
use crate::report::{picture, stall};

/// The result of an action in a scenario. Propagate it with `?`.
pub type Check<T = ()> = Result<T, Broken>;

/// The rule that a node breaks if it panics in a step.
pub(crate) const NO_PANICS: &str = "no node panics";

/// A broken rule, which ends the run. The methods of [`World`](crate::World) return it, and a
/// scenario can make one from a string: `return Err("no leader".into())`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Broken {
    pub(crate) kind: Kind,
    pub(crate) rule: String,
    pub(crate) message: String,
    /// The endless exchange in which a stalled run was caught.
    pub(crate) exchange: Option<Exchange>,
}

impl Broken {
    /// Reports that the guarantee named `rule` is broken. While a run is shrunk, it has to keep
    /// breaking this rule.
    pub fn new(rule: &str, message: impl Into<String>) -> Self {
        Self::of_kind(Kind::BrokenGuarantee, rule, message)
    }

    /// Reports that a wait has timed out, or that the run appears endless.
    pub(crate) fn stall(rule: &str, message: String) -> Self {
        Self::of_kind(Kind::Stall, rule, message)
    }

    pub(crate) fn of_kind(kind: Kind, rule: &str, message: impl Into<String>) -> Self {
        Self {
            kind,
            rule: rule.to_string(),
            message: message.into(),
            exchange: None,
        }
    }

    /// The name of the rule.
    #[must_use]
    pub fn rule(&self) -> &str {
        &self.rule
    }

    /// Explains how the rule was broken.
    #[must_use]
    pub fn message(&self) -> &str {
        &self.message
    }
}

impl From<String> for Broken {
    fn from(message: String) -> Self {
        Self::new("the scenario's own check", message)
    }
}

impl From<&str> for Broken {
    fn from(message: &str) -> Self {
        Self::from(message.to_string())
    }
}

impl fmt::Display for Broken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.rule, self.message)
    }
}

impl std::error::Error for Broken {}

/// Identifies the run that failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[non_exhaustive]
pub enum Origin {
    /// A random run, which this seed reproduces.
    Seed(u64),
    /// The schedule with this number in an exhaustive exploration.
    Schedule(u64),
    /// No single run failed, but the search as a whole did not test what it should have.
    Search,
}

/// A failing run after shrinking. `Display` writes its report, which for a
/// [`Sim`](crate::sim::Sim) has at most 100 lines. `{:#}` folds nothing, and adds the schedule.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[non_exhaustive]
pub struct Failure {
    #[cfg_attr(feature = "serde", serde(skip))]
    pub(crate) kind: Kind,
    #[cfg_attr(feature = "serde", serde(skip))]
    pub(crate) exchange: Option<Exchange>,
    /// The report of a `Sim` has more detail than that of an exercise, which must fit into a grade.
    #[cfg_attr(feature = "serde", serde(skip))]
    pub(crate) is_sim: bool,
    /// What a `Sim` prints between the heading and the diagram, such as a timeline of requests.
    #[cfg_attr(feature = "serde", serde(skip))]
    pub(crate) explanation: String,
    /// Takes the place of `explanation` in a report that has to be folded.
    #[cfg_attr(feature = "serde", serde(skip))]
    pub(crate) brief_explanation: String,
    /// The diagram of a `Sim`, which takes more to draw than the schedule.
    #[cfg_attr(feature = "serde", serde(skip))]
    pub(crate) diagram: Option<Diagram>,
    /// The rule that was broken: the name of an invariant, or the sentence of an expectation.
    pub rule: String,
    /// Explains how the rule was broken.
    pub message: String,
    /// Identifies the run, so that it can be repeated.
    pub origin: Origin,
    /// The faults that the failure needs. Some may be unnecessary if shrinking reached its limit.
    pub faults: Vec<Fault>,
    /// The clients' requests that the failure needs, or other choices that the scenario made with
    /// [`World::keeps`](crate::World::keeps).
    pub requests: Vec<String>,
    /// How many runs a [`Sim`](crate::sim::Sim) made to find the failure.
    pub runs: Option<u32>,
    /// The number of faults before shrinking, or of steps in an exhaustive exploration.
    pub size_before: usize,
    /// How many runs the shrinking took.
    pub reruns: usize,
    /// What happened, in order, in the shrunk run.
    pub schedule: Vec<Event>,
    /// The steps that the broken rule is about; none for an expectation.
    pub marks: Vec<u64>,
    /// The number of early events that were dropped from [`Failure::schedule`] to save memory.
    pub forgotten: u64,
    /// Whether a second run from the same seed failed in the same way. If not, the process
    /// depends on something that the simulation does not control.
    pub repeatable: bool,
}

/// The report of a timeout shows this many of the last events.
const MAX_STALL_EVENTS: usize = 10;
const MAX_LISTED_FAULTS: usize = 8;
/// The number of lines that a folded report allows its heading, and the states of the nodes.
const MAX_HEADING_LINES: usize = 10;
const MAX_EXPLANATION_LINES: usize = 22;
/// The number of lines that a folded report allows the list of faults, and that of requests, unless
/// its picture leaves more.
const MAX_LIST_LINES: usize = 7;

const HOW_TO_UNFOLD: &str =
    "  To see everything, replay its seed with `--all`, or print it with `{:#}`.\n";

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shows_all = f.alternate();
        let has_run = self.repeatable && self.origin != Origin::Search;
        let mut report = String::new();
        self.write_heading(&mut report)?;
        report += &self.explanation;
        if has_run {
            self.write_picture(&mut report, shows_all)?;
            if self.knows_its_faults() {
                self.write_faults(&mut report, shows_all || self.is_sim)?;
                self.write_requests(&mut report)?;
            }
        }
        self.write_origin(&mut report)?;

        if has_run && shows_all {
            self.write_schedule(&mut report)?;
        } else if self.is_sim && !shows_all && !fold::fits(&report) {
            report = self.folded_report()?;
        }
        f.write_str(&report)
    }
}

/// Returns what `write` writes, cut down to `max_lines`.
fn shortened(
    max_lines: usize,
    write: impl FnOnce(&mut String) -> fmt::Result,
) -> Result<String, fmt::Error> {
    let mut text = String::new();
    write(&mut text)?;
    Ok(fold::shorten(&text, max_lines))
}

const UNREPEATABLE: &str = "a second run from the same seed behaved differently: the process \
    depends on a clock, on global randomness or on the order of a HashMap, and not on its inputs \
    alone";

impl fmt::Debug for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl std::error::Error for Failure {}

struct WithoutFaults<'a>(&'a Failure);

impl fmt::Display for WithoutFaults<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.write_heading(f)?;
        let shows_all = f.alternate();
        self.0.write_picture(f, shows_all)
    }
}

impl Failure {
    /// Displays only the broken rule and the diagram. Use this for a scenario that injects its own
    /// faults, which the simulator cannot list.
    #[must_use]
    pub fn without_faults(&self) -> impl fmt::Display {
        WithoutFaults(self)
    }

    /// Gives each part of a `Sim`'s report a fixed number of lines, and the picture all the rest.
    fn folded_report(&self) -> Result<String, fmt::Error> {
        let mut top = shortened(MAX_HEADING_LINES, |text| self.write_heading(text))?;
        top += &fold::shorten(&self.brief_explanation, MAX_EXPLANATION_LINES);
        top += &shortened(MAX_HEADING_LINES, |text| self.write_states(text))?;

        let mut origin = String::new();
        self.write_origin(&mut origin)?;
        let steps = match self.diagram {
            None if self.kind != Kind::Panic && self.repeatable => {
                stall::describe_sim(&self.schedule)
            }
            _ => String::new(),
        };

        // The notice below takes two lines.
        let mut room = MAX_REPORT_LINES - format!("{top}{origin}").lines().count() - 2;
        let mut lists = String::new();
        if self.repeatable && self.knows_its_faults() {
            // A diagram shows the faults too, but without one, this list may be their only trace.
            let spare = match self.diagram {
                Some(_) => 0,
                None => room.saturating_sub(steps.lines().count() + MAX_LIST_LINES),
            };
            lists += &shortened(spare.max(MAX_LIST_LINES), |text| {
                self.write_faults(text, true)
            })?;
            lists += &shortened(MAX_LIST_LINES, |text| self.write_requests(text))?;
        }
        room -= lists.lines().count();

        let mut notice = "this report is folded: it cuts long lines and lists (…)".to_owned();
        let picture = match &self.diagram {
            Some(diagram) => {
                let run = diagram.fold_to(room);
                let all = diagram.run.rows.len();
                if let hidden @ 1.. = all - run.rows.len() {
                    notice += &format!(", and leaves out {hidden} of the diagram's {all} steps");
                }
                run.wide_text()
            }
            None => steps,
        };
        let picture = details_follow() + &fold::shorten(&picture, room);
        Ok(format!(
            "{top}{picture}{lists}{notice}.\n{HOW_TO_UNFOLD}{origin}"
        ))
    }

    /// Writes what went wrong, labelled as a panic, a stall or a broken guarantee.
    fn write_heading(&self, f: &mut dyn fmt::Write) -> fmt::Result {
        let Self { rule, message, .. } = self;
        if self.kind == Kind::Panic {
            let last = self.schedule.last().map(|event| event.step);
            let call = self.schedule.iter().find(|event| Some(event.step) == last);
            if let Some(call) = call
                && (!self.is_sim || rule == NO_PANICS)
            {
                write!(f, "node {} {}: ", call.node, call.what)?;
            }
            return writeln!(f, "{message}");
        }

        // If the test has called `no_progress` or `in_setup`, do not add a second label.
        let is_marked = |kind: Kind| kind.is_marked_in(rule) || kind.is_marked_in(message);
        let mut record = if is_marked(Kind::Stall) || is_marked(Kind::Setup) {
            Record::new(Kind::WrongValue, rule)
        } else {
            Record::new(self.kind, rule)
        };
        record.note = format!("\n  {message}");
        if let Some(exchange) = &self.exchange {
            record.note += &format!("\n  {exchange}");
        }
        writeln!(f, "{record}")
    }

    /// Lists the states of the nodes, unless a `Sim`'s diagram makes that unnecessary.
    fn write_states(&self, f: &mut dyn fmt::Write) -> fmt::Result {
        let when = match self.diagram {
            None => "",
            Some(_) if self.kind == Kind::Panic => " before this step",
            Some(_) => return Ok(()),
        };
        picture::last_states(&self.schedule)
            .iter()
            .try_for_each(|(node, state)| writeln!(f, "  node {node}{when}: {state}"))
    }

    /// Draws the steps that led to a broken rule. After a timeout, it lists the nodes' states
    /// instead.
    fn write_picture(&self, f: &mut dyn fmt::Write, shows_all: bool) -> fmt::Result {
        let details = details_follow();
        if self.is_sim {
            self.write_states(f)?;
            return match &self.diagram {
                Some(diagram) => writeln!(f, "{details}{}", diagram.run.full_text()),
                None if self.kind == Kind::Panic => Ok(()),
                None => write!(f, "{details}{}", stall::describe_sim(&self.schedule)),
            };
        }
        if let Some(run) = picture::diagram(&self.schedule, &self.marks) {
            return picture::write(&run, f);
        }
        self.write_states(f)?;
        f.write_str(&details)?;

        // Without a diagram, the last events are the best clue.
        if shows_all {
            return Ok(()); // the whole schedule follows
        }
        if self.exchange.is_some() {
            return Ok(()); // the last events would only repeat it
        }
        // The very last event is the failure itself.
        let before = self.schedule.split_last().map_or(&[][..], |(_, rest)| rest);
        for event in &before[before.len().saturating_sub(MAX_STALL_EVENTS)..] {
            writeln!(f, "{event}")?;
        }
        Ok(())
    }

    /// A run with an endless exchange may be too long to find out which faults it needs.
    fn knows_its_faults(&self) -> bool {
        self.exchange.is_none()
            || (!self.schedule.is_empty() && self.faults.len() <= MAX_LISTED_FAULTS)
    }

    fn write_faults(&self, f: &mut dyn fmt::Write, shows_all: bool) -> fmt::Result {
        let needed = self.faults.len();
        let before = self.size_before;
        let reruns = self.reruns;
        match self.origin {
            Origin::Seed(_) if needed == 0 => {
                writeln!(f, "no fault is needed to cause this failure")?
            }
            // A `Sim` splits faults, so their number cannot be compared with the original one.
            Origin::Seed(_) if self.is_sim => {
                writeln!(f, "faults that this failure needs (after {reruns} runs):")?;
            }
            Origin::Seed(_) => {
                writeln!(
                    f,
                    "faults that this failure needs ({needed} of {before}, after {reruns} runs):"
                )?;
            }
            Origin::Schedule(_) | Origin::Search => {
                writeln!(f, "shrunk from {before} steps, after {reruns} runs")?;
            }
        }
        let listed = if shows_all { needed } else { MAX_LISTED_FAULTS };
        for fault in self.faults.iter().take(listed) {
            writeln!(f, "  - {fault}")?;
        }
        if let more @ 1.. = needed.saturating_sub(listed) {
            writeln!(f, "  and {more} more")?;
        }
        Ok(())
    }

    fn write_requests(&self, f: &mut dyn fmt::Write) -> fmt::Result {
        if !self.requests.is_empty() {
            writeln!(f, "requests that this failure needs:")?;
        }
        self.requests
            .iter()
            .try_for_each(|request| writeln!(f, "  - {request}"))
    }

    /// Says how the run was found, and how to repeat it.
    fn write_origin(&self, f: &mut dyn fmt::Write) -> fmt::Result {
        if let Some(runs @ 2..) = self.runs {
            writeln!(f, "found in run {runs} of the search")?;
        }
        match self.origin {
            Origin::Search => return Ok(()),
            Origin::Seed(seed) if !self.repeatable => {
                writeln!(f, "this run had the seed {seed:#018x}")?
            }
            Origin::Seed(seed) => writeln!(f, "{}", seed_line(format_args!("{seed:#018x}")))?,
            Origin::Schedule(number) => writeln!(f, "in schedule {number} of the exploration")?,
        }
        if !self.repeatable {
            f.write_str(UNREPEATABLE)?;
        }
        Ok(())
    }

    fn write_schedule(&self, f: &mut dyn fmt::Write) -> fmt::Result {
        writeln!(f, "schedule:")?;
        if self.forgotten > 0 {
            writeln!(
                f,
                "        (the run is too long to keep its first {} events)",
                self.forgotten
            )?;
        }
        self.schedule
            .iter()
            .try_for_each(|event| writeln!(f, "{event}"))
    }
}
