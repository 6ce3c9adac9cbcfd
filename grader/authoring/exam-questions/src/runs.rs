//! Decides which runs make a fair question.
//!
//! A mutant's step is not wrong merely because the reference takes another. It counts as wrong only
//! if all of these hold:
//!
//! - The mutant goes on to break a guarantee.
//! - All correct versions pass the same script, and none of them takes that step.
//! - The step differs from the reference's in the same aspects as it does in the original story.

use std::collections::BTreeSet;

use spacetime::story::{Event, Finding, Trace};

/// A run, and the step that a question is about.
#[derive(Debug, Clone, Default)]
pub struct Case {
    /// The mutant's run. Before `step`, it is the reference's too.
    pub trace: Trace,
    /// An index into the trace's steps.
    pub step: usize,
    /// What correct versions do in that step; the reference comes first.
    pub allowed: Vec<String>,
    /// What the mutant does instead; none if it acts correctly here.
    pub forbidden: Option<String>,
}

/// The traces of one script on a mutant and on the correct versions.
pub(super) struct Run {
    pub(super) mutant: Trace,
    /// The reference's trace, followed by those of the correct variants.
    pub(super) correct: Vec<Trace>,
}

/// The cases that make fair questions about one story.
#[derive(Default)]
pub(super) struct Selection {
    /// The cases in which the mutant takes a wrong step.
    pub(super) breaches: Vec<Case>,
    /// The cases in which the mutant handles a similar event correctly.
    pub(super) near_misses: Vec<Case>,
}

/// Describes what a step changes and sends.
pub fn reaction(trace: &Trace, index: usize) -> String {
    let step = &trace.steps[index];
    let before = trace.before(index);
    let mut parts = Vec::new();
    let names_nodes = step
        .changed
        .iter()
        .any(|(node, _)| Some(*node) != step.node());
    for (at, node) in &step.changed {
        let new = node
            .facts
            .iter()
            .filter(|fact| !before[*at].facts.contains(fact));
        let facts = new
            .map(|(name, value)| format!("{name} = {value}"))
            .collect::<Vec<_>>()
            .join(", ");
        if facts.is_empty() {
            continue;
        }
        if names_nodes {
            parts.push(format!("at {}: {facts}", node.name));
        } else {
            parts.push(facts);
        }
    }
    for equal in step.sent.chunk_by(|one, other| one.1 == other.1) {
        let receivers: Vec<_> = equal
            .iter()
            .map(|(receiver, _)| before[*receiver].name.as_str())
            .collect();
        parts.push(format!("to {}: “{}”", receivers.join(", "), equal[0].1));
    }
    if parts.is_empty() {
        "–".to_owned()
    } else {
        parts.join("; ")
    }
}

/// The differences between the results of two steps.
type Differences<'a> = BTreeSet<Difference<'a>>;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Difference<'a> {
    SentMessages,
    Fact { node: usize, name: &'a str },
}

/// What a [`Difference`] is about, regardless of the node.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Aspect<'a> {
    SentMessages,
    Fact(&'a str),
}

impl<'a> Difference<'a> {
    fn aspect(&self) -> Aspect<'a> {
        match self {
            Self::SentMessages => Aspect::SentMessages,
            Self::Fact { name, .. } => Aspect::Fact(name),
        }
    }
}

/// A step of a mutant that is provably wrong.
struct WrongStep<'a> {
    index: usize,
    /// The aspects in which its result differs from the reference's.
    aspects: BTreeSet<Aspect<'a>>,
}

fn differences<'a>(
    one: &'a Trace,
    step: usize,
    other: &Trace,
    other_step: usize,
) -> Differences<'a> {
    let mut found = BTreeSet::new();
    for (index, (own, theirs)) in one
        .before(step + 1)
        .into_iter()
        .zip(other.before(other_step + 1))
        .enumerate()
    {
        let facts = own.facts.iter().filter(|fact| !theirs.facts.contains(fact));
        found.extend(facts.map(|(name, _)| Difference::Fact { node: index, name }));
    }
    if BTreeSet::from_iter(&one.steps[step].sent)
        != BTreeSet::from_iter(&other.steps[other_step].sent)
    {
        found.insert(Difference::SentMessages);
    }
    found
}

fn first_difference(wrong: &Trace, reference: &Trace) -> Option<usize> {
    let mut pairs = wrong.steps.iter().zip(&reference.steps);
    pairs.position(|(one, other)| one != other)
}

/// An event without its nodes and arguments.
#[derive(PartialEq, Eq)]
enum EventKind<'a> {
    /// The delivery of a message with this name.
    Delivery(&'a str),
    /// A timer, an input, a crash or a restart, whose description begins with this word.
    Local(&'a str),
    Other,
}

/// Classifies an event by the first word of its description, since a trace has only that text.
fn event_kind(event: &Event) -> EventKind<'_> {
    match event {
        Event::Delivered(.., text) => {
            EventKind::Delivery(text.split([' ', '(']).next().unwrap_or_default())
        }
        Event::Local(_, text) => EventKind::Local(text.split(' ').next().unwrap_or_default()),
        _ => EventKind::Other,
    }
}

/// Finds the steps of `other` in which the same event reaches a node in the same visible state.
fn counterparts<'a>(
    trace: &'a Trace,
    step: usize,
    other: &'a Trace,
) -> impl Iterator<Item = usize> + 'a {
    let own = &trace.steps[step];
    (0..other.steps.len()).filter(move |&index| {
        other.steps[index].event == own.event
            && own
                .node()
                .is_some_and(|node| trace.before(step)[node] == other.before(index)[node])
    })
}

fn case_at(wrong: &Trace, step: usize, correct: &[Trace]) -> Case {
    let mut allowed = vec![reaction(&correct[0], step)];
    // Only a variant that has had the same events is surely in the same situation.
    let events = |trace: &Trace| {
        trace
            .steps
            .iter()
            .take(step + 1)
            .map(|step| step.event.clone())
            .collect::<Vec<_>>()
    };
    for variant in correct.iter().filter(|variant| {
        events(variant) == events(wrong) && variant.before(step) == wrong.before(step)
    }) {
        let text = reaction(variant, step);
        if !allowed.contains(&text) {
            allowed.push(text);
        }
    }
    // Reactions are compared as text, because students cannot tell apart two that read the same.
    let forbidden = Some(reaction(wrong, step)).filter(|text| !allowed.contains(text));
    Case {
        trace: wrong.clone(),
        step,
        allowed,
        forbidden,
    }
}

/// Returns the step at which the mutant departs from the reference, if it is provably wrong.
fn wrong_step(run: &Run) -> Option<WrongStep<'_>> {
    let mutant = &run.mutant;
    let reference = &run.correct[0];
    let step = first_difference(mutant, reference)?;
    let deviations = differences(mutant, step, reference, step);
    let does_the_same = |variant: &Trace| {
        counterparts(mutant, step, variant)
            .any(|index| differences(mutant, step, variant, index).is_disjoint(&deviations))
    };
    let is_proven = mutant
        .finding
        .as_ref()
        .is_some_and(Finding::is_broken_guarantee)
        && mutant.steps[step].event == reference.steps[step].event
        && run
            .correct
            .iter()
            .all(|trace| trace.finding.is_none() && !does_the_same(trace));
    is_proven.then(|| WrongStep {
        index: step,
        aspects: deviations.iter().map(Difference::aspect).collect(),
    })
}

/// Picks the runs that make fair questions. The first of `runs` must be the original story, and the
/// others its variations.
pub(super) fn select(runs: &[Run]) -> Selection {
    let mut selection = Selection::default();
    let Some(decisive) = wrong_step(&runs[0]) else {
        return selection;
    };
    let story = &runs[0].mutant;
    let decisive_kind = event_kind(&story.steps[decisive.index].event);

    for run in &runs[1..] {
        let Run { mutant, correct } = run;
        let is_alike = |step: &usize| event_kind(&mutant.steps[*step].event) == decisive_kind;
        if mutant.steps == correct[0].steps {
            // The mistake does not show in this run, so ask about an event of the decisive kind.
            // It may come up to two steps earlier than in the story, but not before the third step.
            let first = decisive.index.saturating_sub(2).max(2);
            if let Some(step) = (first..mutant.steps.len()).find(is_alike) {
                selection.near_misses.push(case_at(mutant, step, correct));
            }
        } else if let Some(wrong) = wrong_step(run)
            && wrong.aspects == decisive.aspects
            && is_alike(&wrong.index)
            // Students know the story itself from the lesson.
            && mutant.steps[..=wrong.index] != story.steps[..=decisive.index]
        {
            selection
                .breaches
                .push(case_at(mutant, wrong.index, correct));
        }
    }
    selection
}

#[cfg(test)]
mod tests {
    use spacetime::story::{Event, Finding, Node, Step, Trace};

    use super::{Run, select};

    /// Builds a trace in which a voter is asked by each candidate in turn, and sends these replies.
    fn run(replies: &[(&str, &str)], is_broken: bool) -> Trace {
        let mut trace = Trace::default();
        let mut node = Node::default();
        node.name = "n".to_owned();
        trace.start.push(node);
        for (event, reply) in replies {
            let mut step = Step::new(Event::Local(0, (*event).to_owned()));
            step.sent.push((0, (*reply).to_owned()));
            trace.steps.push(step);
        }
        trace.finding = is_broken.then(|| Finding::Broken {
            guarantee: String::new(),
            details: String::new(),
        });
        trace
    }

    #[test]
    fn a_step_is_forbidden_only_if_it_does_harm_and_no_correct_variant_takes_it() {
        let second = |event, reply, is_broken| run(&[("ask a", "yes"), (event, reply)], is_broken);
        let breaches = |event, does_harm, variant| {
            let story = Run {
                mutant: second("ask b", "yes", true),
                correct: vec![second("ask b", "no", false)],
            };
            let varied = Run {
                mutant: second(event, "yes", does_harm),
                correct: vec![second(event, "no", false), variant],
            };
            select(&[story, varied]).breaches
        };
        let polite = || second("ask c", "sorry", false);
        let case = &breaches("ask c", true, polite())[0];
        assert_eq!(
            (case.step, case.forbidden.as_deref()),
            (1, Some("to n: “yes”"))
        );
        assert_eq!(case.allowed, ["to n: “no”", "to n: “sorry”"]);

        let later = run(
            &[("ask a", "yes"), ("ask a", "yes"), ("ask c", "yes")],
            false,
        );
        assert!(
            breaches("ask c", true, later).is_empty(),
            "a variant does it"
        );
        assert!(
            breaches("ask c", false, polite()).is_empty(),
            "it is harmless"
        );
        assert!(
            breaches("ask c", true, second("ask c", "no", true)).is_empty(),
            "a variant fails"
        );
        assert!(
            breaches("tell c", true, polite()).is_empty(),
            "another kind of step"
        );
        assert!(
            breaches("ask b", true, polite()).is_empty(),
            "the lesson's own run"
        );
    }
}
