//! Positions in a list, which never change and can always be compared.

use std::cmp::Ordering;
use std::fmt;
use std::sync::Arc;

use crate::clock::Dot;

/// The place of an item among all items that there ever were or will be: a path from the start of
/// the list to a node of the Fugue tree (Weidner, Kleppmann, "The Art of the Fugue", 2023).
///
/// An item becomes the right child of the one before it, or the left child of the one after it. So
/// all that is typed at one place, forwards or backwards, is one subtree, and no other subtree
/// mixes with it. A position names all its ancestors, so their items can be deleted and forgotten.
#[derive(Clone)]
pub(super) struct Position {
    /// The insertion of the item.
    pub(super) dot: Dot,
    /// The run that the item is in. Items share their paths instead of copying them.
    run: Arc<Run>,
}

/// Items with consecutive dots of one actor, each the right child of the one before: text that was
/// typed forwards.
///
/// A comparison climbs a whole run at once. If it climbed item by item, merging two texts of n
/// letters would take on the order of n² steps.
struct Run {
    /// The parent of the first item. `None` is the start of the list.
    parent: Option<Position>,
    /// The step from the parent to the first item. It contains that item's dot, and so identifies
    /// the run.
    step: Step,
    /// The number of runs above this one.
    depth: usize,
}

/// How a path goes on from an item. The derived order is that of the list: left children, the item
/// itself, right children, and children on the same side by their dots.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    Left(Dot),
    End,
    Right(Dot),
}

impl Position {
    /// The position of the insertion `dot` between two neighbours, where `None` is an end of the
    /// list.
    pub(super) fn between(left: Option<&Self>, right: Option<&Self>, dot: Dot) -> Self {
        let run = match (left, right) {
            // Every item descends from the start.
            (None, Some(_)) => Run::new(right, Step::Left(dot)),
            (Some(left), Some(next)) if next.descends_from(left) => {
                Run::new(right, Step::Left(dot))
            }
            (Some(left), _) if left.next_in_run() == dot => Arc::clone(&left.run),
            _ => Run::new(left, Step::Right(dot)),
        };
        Self { dot, run }
    }

    /// The order in the list, which is decided where the two paths diverge.
    pub(super) fn compare(&self, other: &Self) -> Ordering {
        // Climb until both are in the same run, and remember the step by which each path leaves
        // that run.
        let (mut ours, mut our_step) = (self, Step::End);
        let (mut theirs, mut their_step) = (other, Step::End);
        while ours.run.step != theirs.run.step {
            match (&ours.run.parent, &theirs.run.parent) {
                (Some(parent), _) if ours.run.depth >= theirs.run.depth => {
                    (ours, our_step) = (parent, ours.run.step);
                }
                (_, Some(parent)) => (theirs, their_step) = (parent, theirs.run.step),
                // The paths diverge at the start of the list.
                _ => return ours.run.step.cmp(&theirs.run.step),
            }
        }
        // If one path leaves the run earlier, they diverge there, and the other one goes on along
        // the run.
        match ours.dot.cmp(&theirs.dot) {
            Ordering::Less => their_step = Step::Right(ours.next_in_run()),
            Ordering::Greater => our_step = Step::Right(theirs.next_in_run()),
            Ordering::Equal => {}
        }
        our_step.cmp(&their_step)
    }

    fn descends_from(&self, other: &Self) -> bool {
        let mut ancestor = self;
        while let Some(parent) = &ancestor.run.parent
            && ancestor.run.depth > other.run.depth
        {
            ancestor = parent;
        }
        ancestor.run.step == other.run.step && ancestor.dot >= other.dot
    }

    /// The dot that continues the run after this item.
    fn next_in_run(&self) -> Dot {
        let (actor, number) = self.dot;
        (actor, number + 1)
    }
}

/// Shows only the dot: a path may be thousands of runs long.
impl fmt::Debug for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.dot.fmt(f)
    }
}

impl Run {
    fn new(parent: Option<&Position>, step: Step) -> Arc<Self> {
        Arc::new(Self {
            parent: parent.cloned(),
            step,
            depth: parent.map_or(0, |parent| parent.run.depth + 1),
        })
    }
}

/// Drops the ancestors in a loop. The default is recursive, and a long path would overflow the
/// stack.
impl Drop for Run {
    fn drop(&mut self) {
        let mut parent = self.parent.take();
        while let Some(position) = parent {
            parent = Arc::into_inner(position.run).and_then(|mut run| run.parent.take());
        }
    }
}
