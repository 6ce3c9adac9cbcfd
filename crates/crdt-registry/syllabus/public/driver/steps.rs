//! The settings and the steps of a history, and how they are drawn.

use test_kit::Run;

use crate::ReplicaId;

/// Ids that a careless tag or tie-break confuses.
const ODD_IDS: [&str; 6] = ["node1", "node11", "Node1", "1edon", "node1:1", "nœud 節点"];
/// The sum of a long history still fits into an `i64`, but not exactly into an `f64`.
const AMOUNTS: [i64; 8] = [1, 1, 1, 0, 2, 1000, (1 << 32) + 1, (1 << 52) + 1];

/// One of the five CRDTs.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Kind {
    GCounter,
    PNCounter,
    LWWRegister,
    ORSet,
    LWWMap,
}

impl Kind {
    fn has_keys(self) -> bool {
        matches!(self, Self::ORSet | Self::LWWMap)
    }

    fn has_removals(self) -> bool {
        matches!(self, Self::PNCounter | Self::ORSet | Self::LWWMap)
    }
}

#[derive(Debug)]
pub(super) struct Settings {
    pub kind: Kind,
    pub ids: Vec<ReplicaId>,
    /// The number of different keys that the steps name.
    pub keys: usize,
    /// Each update of a set or a map is made for this many keys: its own, that plus `keys`, and so
    /// on.
    pub batch: usize,
}

impl Settings {
    /// Returns the keys that an update of `first` changes.
    pub fn batch_of(&self, first: usize) -> Vec<usize> {
        (first..self.keys * self.batch).step_by(self.keys).collect()
    }

    /// Returns the keys that the checks read. A key modulo `keys` is the first of its batch.
    pub fn sample(&self) -> Vec<usize> {
        let batches = (0..self.keys).map(|first| self.batch_of(first));
        batches.flat_map(|it| it.into_iter().step_by(7)).collect()
    }
}

/// An increment, a write or an insertion, unless it `removes`. Each type ignores some fields.
#[derive(Clone, Copy)]
pub(super) struct Update {
    /// Whether this is a decrement or a removal.
    pub removes: bool,
    pub key: usize,
    /// The amount for a counter, or the value to write.
    pub value: i64,
}

impl Update {
    /// An update that changes the value of every new CRDT.
    pub const FIRST: Self = Self {
        removes: false,
        key: 0,
        value: 1,
    };
}

#[derive(Clone, Copy)]
pub(super) enum Action {
    Update(Update),
    /// A new replica merges this one and makes the update, and then this one merges it.
    Visit(Update),
    /// The replica merges a state of `sender`, who has taken `delay` steps since.
    Merge {
        sender: usize,
        delay: usize,
    },
    /// The replica merges one that was created just now.
    MergeNew,
}

/// A replica's index, and what it does.
pub(super) type Step = (usize, Action);

#[derive(Clone, Copy, PartialEq)]
enum Names {
    Letters,
    Odd,
    Long,
}

pub(super) fn draw(run: &Run, kind: Kind) -> (Settings, Vec<Step>) {
    let is_large = kind.has_keys() && run.seed() % 40 == 18;
    let settings = draw_settings(run, kind, is_large);
    let mut steps = run.history(5 * settings.ids.len() + 10, || draw_step(run, &settings));
    if kind.has_keys() && run.chance(30) {
        let place = run.number(0..=steps.len());
        steps.splice(place..place, draw_crossed_removals(run, &settings));
    }
    if is_large {
        // Large states take long to merge, so a few steps follow the removal of a whole batch.
        steps.truncate(4);
        let updates = [false, true].map(|removes| Update {
            removes,
            ..Update::FIRST
        });
        steps.splice(..0, updates.map(|update| (0, Action::Update(update))));
    } else if run.seed() % 40 == 17 {
        // The history begins with many replicas.
        steps.splice(..0, [(0, Action::Visit(Update::FIRST)); 140]);
    }
    (settings, steps)
}

fn draw_settings(run: &Run, kind: Kind, is_large: bool) -> Settings {
    let names = run.pick(&[Names::Letters, Names::Letters, Names::Odd, Names::Long]);
    let count = run.pick(&[2, 3, 4, 6, 6]);
    let name = |index: usize| match names {
        Names::Letters => char::from(b'A' + index as u8).to_string(),
        Names::Odd => ODD_IDS[index].to_owned(),
        Names::Long => format!("replica.of.the.shopping.list.in.zone.{index}"),
    };
    let keys = if kind.has_keys() {
        run.number(1..=3)
    } else {
        1
    };
    let batch = if is_large {
        1100
    } else if kind.has_keys() && names == Names::Odd && run.chance(40) {
        // A replica's counter soon has two digits, which an id may end in too.
        12
    } else {
        1
    };
    Settings {
        kind,
        ids: (0..count).map(name).collect(),
        keys,
        batch,
    }
}

fn draw_step(run: &Run, settings: &Settings) -> Step {
    let last = settings.ids.len() - 1;
    let update = Update {
        removes: settings.kind.has_removals() && run.chance(45),
        key: run.number(0..=settings.keys - 1),
        value: run.pick(&AMOUNTS),
    };
    let action = match run.number(1..=20) {
        1..=9 => Action::Update(update),
        10 => Action::Visit(update),
        11 => Action::MergeNew,
        _ => Action::Merge {
            sender: run.number(0..=last),
            delay: run.pick(&[0, 0, 0, 0, 1, 2, 5, 300]),
        },
    };
    (run.number(0..=last), action)
}

/// Draws steps in which two replicas each insert a key and remove it again, and the four states
/// then meet. The key must be gone in the end, which it is only if a merge decides for each
/// insertion. Independent steps show that in very few histories.
fn draw_crossed_removals(run: &Run, settings: &Settings) -> Vec<Step> {
    let count = settings.ids.len();
    let one = run.number(0..=count - 1);
    let other = (one + run.number(1..=count - 1)) % count;
    let key = run.number(0..=settings.keys - 1);
    let [insert, remove] = [false, true].map(|removes| {
        Action::Update(Update {
            removes,
            key,
            value: 1,
        })
    });
    let merge = |sender, delay| Action::Merge { sender, delay };
    let mut steps = vec![
        (one, insert),
        (other, insert),
        (one, remove),
        (other, remove),
    ];
    match (0..count).find(|it| ![one, other].contains(it)) {
        // A third replica gets both insertions, and then both removals.
        Some(third) if run.chance(50) => {
            let merges = [
                merge(one, 1),
                merge(other, 1),
                merge(one, 0),
                merge(other, 0),
            ];
            steps.push((third, remove));
            steps.extend(merges.map(|action| (third, action)));
        }
        // Each of the two has the key only by the insertion that the other has removed.
        _ => steps.extend([
            (one, merge(other, 1)),
            (other, merge(one, 2)),
            (one, merge(other, 0)),
        ]),
    }
    steps
}
