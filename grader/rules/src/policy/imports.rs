//! Expands paths through the submission's own imports. For example, after `use std::io as i`, the
//! path `i::stdin` means `std::io::stdin`.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::paths::Path;

/// The maximum length of a chain of imports that is followed.
const MAX_DEPTH: usize = 4;

/// The maximum total number of path segments to expand. If many imports bind one name to different
/// items, the possible meanings of a path multiply with each step. Ordinary code needs a hundredth
/// of this limit.
const MAX_SEGMENTS: usize = 500_000;

/// All possible meanings of a path, each as a list of segments.
type Readings = Rc<[Vec<String>]>;

/// Maps each name that is imported anywhere in the submission to the paths that it can refer to.
#[derive(Debug)]
pub(super) struct Imports {
    bound: BTreeMap<String, BTreeSet<Vec<String>>>,
    /// How many more segments may be expanded.
    left: Cell<usize>,
    /// A cache of expanded paths, since most paths appear many times.
    known: RefCell<BTreeMap<Vec<String>, Readings>>,
}

impl Imports {
    /// Collects the imports of all files together, because a re-export in one file can be used in
    /// another.
    pub(super) fn of<'a>(paths: impl Iterator<Item = &'a Path>) -> Self {
        let mut imports = Self {
            bound: BTreeMap::new(),
            left: Cell::new(MAX_SEGMENTS),
            known: RefCell::default(),
        };
        for path in paths.filter(|path| path.imported) {
            let Some(name) = path.binds() else { continue };
            if name != "_" && path.segments.len() > 1 {
                imports
                    .bound
                    .entry(name.to_owned())
                    .or_default()
                    .insert(path.segments.clone());
            }
        }
        imports
    }

    /// Adds items as if they were imported under their own names.
    pub(super) fn add(&mut self, items: BTreeSet<Vec<String>>) {
        self.known.get_mut().clear();
        for item in items {
            if let Some(name) = item.last() {
                self.bound.entry(name.clone()).or_default().insert(item);
            }
        }
    }

    /// Whether some import binds `name`.
    pub(super) fn bind(&self, name: &str) -> bool {
        self.bound.contains_key(name)
    }

    /// Returns every possible meaning of `path`, starting with the path itself. Returns `None` if
    /// the limit on expansions is exceeded.
    pub(super) fn readings(&self, path: &Path) -> Option<Readings> {
        if let Some(known) = self.known.borrow().get(&path.segments) {
            return Some(Rc::clone(known));
        }
        let readings: Readings = self.followed(&path.segments)?.into();
        let mut known = self.known.borrow_mut();
        known.insert(path.segments.clone(), Rc::clone(&readings));
        Some(readings)
    }

    fn followed(&self, segments: &[String]) -> Option<Vec<Vec<String>>> {
        let mut readings = vec![segments.to_vec()];
        let mut seen = BTreeSet::from([segments.to_vec()]);
        let mut next = 0;
        for _ in 0..MAX_DEPTH {
            let until = readings.len();
            for index in next..until {
                for reading in self.expanded(&readings[index])? {
                    if seen.insert(reading.clone()) {
                        readings.push(reading);
                    }
                }
            }
            next = until;
        }
        Some(readings)
    }

    fn expanded(&self, segments: &[String]) -> Option<Vec<Vec<String>>> {
        let mut expanded = Vec::new();
        for (index, segment) in segments.iter().enumerate() {
            for target in self.bound.get(segment).into_iter().flatten() {
                let reading = [target, &segments[index + 1..]].concat();
                self.left.set(self.left.get().checked_sub(reading.len())?);
                expanded.push(reading);
            }
        }
        Some(expanded)
    }
}
