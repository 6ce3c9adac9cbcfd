//! Maps, documents, counters, registers and sets, each of which must show the same as its model.

use std::fmt;

use testbed::campaign::Injector;
use testbed::{Effects, NodeId, Process, Random};

use crate::model::replicas::{Change, Subject};
use crate::model::sides::maps::{
    Document, Growing, MapOfCounters, MapOfMaps, MapOfRegisters, Register, Set,
};
use crate::model::{Meaning, Tombstones};
use crate::replica::{self, Replica};

/// The numbers of the changes. They select only two keys at each level of a map, and two elements
/// of a set, so that changes often conflict.
const NUMBERS: [u8; 8] = [0, 1, 3, 4, 9, 10, 12, 13];

pub fn maps(faults: &Injector) -> Result<(), String> {
    match faults.seed() % 5 {
        0 => replica::run(faults, Modelled::<Document>::start),
        1 => replica::run(faults, Modelled::<MapOfCounters>::start),
        2 => replica::run(faults, Modelled::<MapOfRegisters>::start),
        _ => replica::run(faults, Modelled::<MapOfMaps>::start),
    }
}

/// The values also run on their own, because a map's clock can hide a bug in theirs.
pub fn values(faults: &Injector) -> Result<(), String> {
    match faults.seed() % 4 {
        0 => replica::run(faults, Modelled::<Growing>::start),
        1 => replica::run(faults, Modelled::<Register>::start),
        _ => replica::run(faults, Modelled::<Set>::start),
    }
}

/// A replica, and a model that has seen the same changes.
#[derive(Clone)]
struct Modelled<S> {
    subject: S,
    model: Tombstones<S>,
}

impl<S: Meaning> Modelled<S> {
    fn start(actor: u64) -> Self {
        Self {
            subject: S::start(actor),
            model: Tombstones::start(actor),
        }
    }
}

impl<S: Subject> fmt::Debug for Modelled<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.subject.show())
    }
}

impl<S: Meaning> Process for Modelled<S> {
    type Message = Self;
    type Timer = ();
    type Input = ();
    type Durable = ();

    fn on_message(&mut self, _: NodeId, other: Self, _: &mut Effects<Self>) {
        self.subject.merge_with(&other.subject);
        self.model.merge_with(&other.model);
    }
}

impl<S: Meaning + 'static> Replica for Modelled<S> {
    fn edit(&mut self, random: &mut Random, fx: &mut Effects<Self>) {
        // Only a map of maps has inner keys. The other types ignore their removal.
        let changes = [S::CHANGES, &[Change::RemoveInnerKey]].concat();
        let change = random.pick(&changes)(random.pick(&NUMBERS));
        fx.note(|| S::describe(change));
        self.subject.change(change, fx.id());
        self.model.change(change, fx.id());
    }

    fn state(&self) -> Self {
        self.clone()
    }

    fn show(&self) -> String {
        self.subject.show()
    }

    fn check(&self) -> Result<(), String> {
        let found = self.subject.show();
        let expected = self.model.show();
        if found != expected {
            return Err(format!(
                "it shows {found}, expected {expected}. {}",
                S::RULE
            ));
        }
        Ok(())
    }
}
