//! Lists the hints of a spec, and numbers them within each section of the handout.

use std::collections::BTreeMap;

use formats::catalogue::section_number;
use formats::spec::{Criterion, Spec};

pub struct Hint<'a> {
    pub criterion: &'a Criterion,
    /// The hint's position among those of its section, counted from 1.
    pub number: usize,
    pub text: &'a str,
}

impl<'a> Hint<'a> {
    pub fn section(&self) -> &'a str {
        section_number(&self.criterion.passage)
    }

    /// Returns the name that `hints.json` uses for this hint, such as `1.4#2`.
    pub fn id(&self) -> String {
        format!("{}#{}", self.section(), self.number)
    }
}

pub fn all_hints(spec: &Spec) -> impl Iterator<Item = Hint<'_>> {
    let mut counts = BTreeMap::new();
    spec.criteria
        .iter()
        .flat_map(|criterion| criterion.hints.iter().map(move |text| (criterion, text)))
        .map(move |(criterion, text)| {
            let count = counts
                .entry(section_number(&criterion.passage))
                .or_insert(0);
            *count += 1;
            Hint {
                criterion,
                number: *count,
                text,
            }
        })
}

pub fn section_hints<'a>(spec: &'a Spec, heading: &str) -> Vec<Hint<'a>> {
    all_hints(spec)
        .filter(|hint| hint.section() == section_number(heading))
        .collect()
}
