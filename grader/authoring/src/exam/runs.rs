//! Decides which runs make a fair question.
//!
//! A step is not wrong merely because the reference takes another. It counts as wrong only if the
//! mutant goes on to break a guarantee, all correct versions pass the same script, none of them
//! takes that step, and it differs from the reference's in the same respects as in the story that
//! an author has written.

use std::collections::BTreeSet;

use spacetime::story::{Event, Finding, Trace};

/// A run, and the step that a question is about.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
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

/// Describes what a step changes and sends.
#[must_use]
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

impl<'a> Difference<'a> {
    fn fact_name(&self) -> Option<&'a str> {
        match self {
            Self::SentMessages => None,
            Self::Fact { name, .. } => Some(name),
        }
    }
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

/// Classifies an event by whether it delivers a message, and by the first word of its description.
fn event_kind(event: &Event) -> (bool, Option<&str>) {
    match event {
        Event::Delivered(.., text) => (true, text.split([' ', '(']).next()),
        Event::Local(_, text) => (false, text.split(' ').next()),
        _ => (false, None),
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
    let forbidden = Some(reaction(wrong, step)).filter(|text| !allowed.contains(text));
    Case {
        trace: wrong.clone(),
        step,
        allowed,
        forbidden,
    }
}

/// Returns the index of a run's provably wrong step, and the aspects in which its result is wrong.
fn wrong_step<'a>(
    wrong: &'a Trace,
    correct: &[Trace],
) -> Option<(usize, BTreeSet<Option<&'a str>>)> {
    let step = first_difference(wrong, &correct[0])?;
    let deviations = differences(wrong, step, &correct[0], step);
    let does_the_same = |variant: &Trace| {
        counterparts(wrong, step, variant)
            .any(|index| differences(wrong, step, variant, index).is_disjoint(&deviations))
    };
    let is_proven = wrong
        .finding
        .as_ref()
        .is_some_and(Finding::is_broken_guarantee)
        && wrong.steps[step].event == correct[0].steps[step].event
        && correct
            .iter()
            .all(|trace| trace.finding.is_none() && !does_the_same(trace));
    is_proven.then(|| (step, deviations.iter().map(Difference::fact_name).collect()))
}

/// The breaches and the near misses among `runs`. Each is the mutant's trace with those of the
/// correct versions, the reference first. The first run is the story unchanged.
pub(super) fn select(runs: Vec<(Trace, Vec<Trace>)>) -> (Vec<Case>, Vec<Case>) {
    let mut breaches = Vec::new();
    let mut near_misses = Vec::new();
    let (story, correct) = &runs[0];
    let Some((decisive, expected)) = wrong_step(story, correct) else {
        return (breaches, near_misses);
    };
    for (wrong, correct) in &runs[1..] {
        let is_alike = |step: &usize| {
            event_kind(&wrong.steps[*step].event) == event_kind(&story.steps[decisive].event)
        };
        if wrong.steps == correct[0].steps {
            // Look from shortly before the story's decisive step, but skip the first two steps.
            let first = decisive.saturating_sub(2).max(2);
            if let Some(step) = (first..wrong.steps.len()).find(is_alike) {
                near_misses.push(case_at(wrong, step, correct));
            }
        } else if let Some((step, deviations)) = wrong_step(wrong, correct)
            && deviations == expected
            && is_alike(&step)
            // Students know the story itself from the lesson.
            && wrong.steps[..=step] != story.steps[..=decisive]
        {
            breaches.push(case_at(wrong, step, correct));
        }
    }
    (breaches, near_misses)
}

#[cfg(test)]
mod tests {
    use spacetime::story::{Event, Finding, Node, Step, Trace};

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
        trace.finding = is_broken.then(|| Finding::Broken(String::new()));
        trace
    }

    #[test]
    fn a_step_is_forbidden_only_if_it_does_harm_and_no_correct_variant_takes_it() {
        let second = |event, reply, is_broken| run(&[("ask a", "yes"), (event, reply)], is_broken);
        let breaches = |event, does_harm, variant| {
            let story = (
                second("ask b", "yes", true),
                vec![second("ask b", "no", false)],
            );
            let varied = (
                second(event, "yes", does_harm),
                vec![second(event, "no", false), variant],
            );
            super::select(vec![story, varied]).0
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
