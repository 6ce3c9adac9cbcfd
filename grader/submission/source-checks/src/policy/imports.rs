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
type Expansions = Rc<[Vec<String>]>;

/// Maps each name that is imported anywhere in the submission to the paths that it can refer to.
#[derive(Debug)]
pub(super) struct Imports {
    targets: BTreeMap<String, BTreeSet<Vec<String>>>,
    /// How many more segments may be expanded.
    segments_left: Cell<usize>,
    /// A cache of expanded paths, since most paths appear many times.
    cache: RefCell<BTreeMap<Vec<String>, Expansions>>,
}

impl Imports {
    /// Collects the imports of all files together, because a re-export in one file can be used in
    /// another.
    pub(super) fn new<'a>(paths: impl Iterator<Item = &'a Path>) -> Self {
        let mut imports = Self {
            targets: BTreeMap::new(),
            segments_left: Cell::new(MAX_SEGMENTS),
            cache: RefCell::default(),
        };
        for path in paths.filter(|path| path.imported) {
            if let Some(name) = path.bound_name()
                && name != "_"
                && path.segments.len() > 1
            {
                let targets = imports.targets.entry(name.to_owned()).or_default();
                targets.insert(path.segments.clone());
            }
        }
        imports
    }

    /// Adds items as if they were imported under their own names.
    pub(super) fn add(&mut self, items: BTreeSet<Vec<String>>) {
        self.cache.get_mut().clear();
        for item in items {
            if let Some(name) = item.last() {
                self.targets.entry(name.clone()).or_default().insert(item);
            }
        }
    }

    /// Whether some import binds `name`.
    pub(super) fn binds(&self, name: &str) -> bool {
        self.targets.contains_key(name)
    }

    /// Returns every possible meaning of `path`, starting with the path itself. Returns `None` if
    /// the limit on expansions is exceeded.
    pub(super) fn expansions(&self, path: &Path) -> Option<Expansions> {
        if let Some(cached) = self.cache.borrow().get(&path.segments) {
            return Some(Rc::clone(cached));
        }
        let expansions: Expansions = self.expand_repeatedly(&path.segments)?.into();
        let mut cache = self.cache.borrow_mut();
        cache.insert(path.segments.clone(), Rc::clone(&expansions));
        Some(expansions)
    }

    /// Expands a path breadth first, for [`MAX_DEPTH`] rounds.
    fn expand_repeatedly(&self, segments: &[String]) -> Option<Vec<Vec<String>>> {
        let mut expansions = vec![segments.to_vec()];
        let mut seen = BTreeSet::from([segments.to_vec()]);
        let mut round_start = 0;
        for _ in 0..MAX_DEPTH {
            let round_end = expansions.len();
            for index in round_start..round_end {
                for expansion in self.expand_once(&expansions[index])? {
                    if seen.insert(expansion.clone()) {
                        expansions.push(expansion);
                    }
                }
            }
            round_start = round_end;
        }
        Some(expansions)
    }

    /// Returns the paths that result from following one import. Any segment may be an imported
    /// name, as `i` is in `crate::wire::i::stdin`, so the import's target replaces that segment and
    /// all before it.
    fn expand_once(&self, segments: &[String]) -> Option<Vec<Vec<String>>> {
        let mut expanded = Vec::new();
        for (index, segment) in segments.iter().enumerate() {
            for target in self.targets.get(segment).into_iter().flatten() {
                let expansion = [target, &segments[index + 1..]].concat();
                self.segments_left
                    .set(self.segments_left.get().checked_sub(expansion.len())?);
                expanded.push(expansion);
            }
        }
        Some(expanded)
    }
}
