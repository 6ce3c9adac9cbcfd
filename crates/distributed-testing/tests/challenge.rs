//! Three tasks of the shrinking challenge (github.com/jlink/shrinking-challenge) for the reference
//! alone: the rules of the handout do not lead to their known minima from every failure. The other
//! tasks are in `hidden/challenge.rs`.

use std::ops::RangeInclusive;

use distributed_testing::{Action, Step, System, find, shrink};

const SEEDS: u64 = 100;

/// For each seed, finds and shrinks a failure, and returns the system after its steps.
fn shrunk<S: System + Default>() -> Vec<S> {
    let after = |seed| {
        let failure = find(S::default, seed, 1_000);
        let failure = failure.unwrap_or_else(|| panic!("seed {seed}: no failure, expected one"));
        let mut system = S::default();
        for step in &shrink(S::default, &failure).steps {
            system.apply(step);
        }
        assert!(system.check().is_err(), "seed {seed}: the result passes");
        system
    };
    (0..SEEDS).map(after).collect()
}

/// Checks that all sizes are `allowed`, and that at least `min_seeds` of them are the minimum.
#[track_caller]
fn check_sizes(sizes: &[usize], allowed: RangeInclusive<usize>, min_seeds: usize) {
    let minimum = *allowed.start();
    let minimal = sizes.iter().filter(|&&size| size == minimum).count();
    println!("{minimal} of {SEEDS} seeds reach the size {minimum}: {sizes:?}");
    assert!(
        minimal >= min_seeds,
        "expected at least {min_seeds} such seeds"
    );
    assert!(
        sizes.iter().all(|size| allowed.contains(size)),
        "expected sizes in {allowed:?}"
    );
}

/// A list of indices into itself. The false claim: no two elements point to each other.
#[derive(Default)]
struct Coupling(Vec<usize>);

impl System for Coupling {
    fn actions(&self) -> Vec<Action> {
        vec![Action::new("grow", &[]), Action::new("set", &[10, 10])]
    }

    fn allows(&self, step: &Step) -> bool {
        step.args.iter().all(|&index| index < self.0.len() as u64)
    }

    fn apply(&mut self, step: &Step) {
        match step.args[..] {
            [index, target] => self.0[index as usize] = target as usize,
            _ => self.0.push(self.0.len()),
        }
    }

    fn check(&self) -> Result<(), String> {
        let mut elements = self.0.iter().enumerate();
        match elements.find(|&(index, &target)| index != target && self.0[target] == index) {
            Some((index, target)) => Err(format!("{index} and {target} point to each other")),
            None => Ok(()),
        }
    }
}

#[test]
fn coupling_becomes_one_and_zero() {
    for (seed, Coupling(list)) in shrunk().into_iter().enumerate() {
        assert_eq!(list, [1, 0], "seed {seed}");
    }
}

/// Five lists of 16-bit numbers. The false claim: if each sum is below 256, the sum of all is below
/// 5 · 256.
#[derive(Default)]
struct Bound5([Vec<i16>; 5]);

impl System for Bound5 {
    fn actions(&self) -> Vec<Action> {
        let push = |name, limit| Action::new(name, &[4, limit]);
        vec![push("push", 32_767), push("push_negative", 32_768)]
    }

    fn apply(&mut self, step: &Step) {
        let number = step.args[1] as i16;
        let sign = if step.name == "push" { 1 } else { -1 };
        self.0[step.args[0] as usize].push(number.wrapping_mul(sign));
    }

    fn check(&self) -> Result<(), String> {
        let sum = |list: &[i16]| list.iter().copied().fold(0, i16::wrapping_add);
        let sums = self.0.each_ref().map(|list| sum(list));
        if sums.iter().all(|&sum| sum < 256) && sum(&sums) >= 5 * 256 {
            return Err("the sum of all is too great".to_owned());
        }
        Ok(())
    }
}

#[test]
fn bound5_mostly_becomes_two_numbers() {
    let size = |Bound5(lists): &Bound5| lists.iter().map(Vec::len).sum();
    let sizes: Vec<usize> = shrunk().iter().map(size).collect();
    check_sizes(&sizes, 2..=4, 70);
}

/// A binary heap. The false claim: its root, then the merged subtrees in pre-order, are sorted.
#[derive(Clone, Default)]
struct Heap(Option<Box<Node>>);

#[derive(Clone, Default)]
struct Node {
    value: u64,
    left: Heap,
    right: Heap,
}

impl Heap {
    /// Follows the bits of `path` to a free place. The new value is its parent's plus `increase`.
    fn insert(&mut self, path: u64, parent: u64, increase: u64) {
        match self.0.as_deref_mut() {
            Some(node) if path.is_multiple_of(2) => {
                node.left.insert(path / 2, node.value, increase)
            }
            Some(node) => node.right.insert(path / 2, node.value, increase),
            None => {
                self.0 = Some(Box::new(Node {
                    value: parent + increase,
                    ..Node::default()
                }))
            }
        }
    }

    /// The merge of skew heaps.
    fn merge(self, other: Self) -> Self {
        match (self.0, other.0) {
            (Some(one), Some(other)) => {
                let (low, high) = if one.value <= other.value {
                    (one, other)
                } else {
                    (other, one)
                };
                Self(Some(Box::new(Node {
                    value: low.value,
                    left: low.right.merge(Self(Some(high))),
                    right: low.left,
                })))
            }
            (one, other) => Self(one.or(other)),
        }
    }

    fn pre_order(&self) -> Vec<u64> {
        let Some(Node { value, left, right }) = self.0.as_deref() else {
            return Vec::new();
        };
        [vec![*value], left.pre_order(), right.pre_order()].concat()
    }
}

impl System for Heap {
    fn actions(&self) -> Vec<Action> {
        vec![Action::new("insert", &[255, 100])]
    }

    fn apply(&mut self, step: &Step) {
        self.insert(step.args[0], 0, step.args[1]);
    }

    fn check(&self) -> Result<(), String> {
        let Some(Node { left, right, .. }) = self.0.as_deref().cloned() else {
            return Ok(());
        };
        if left.merge(right).pre_order().is_sorted() {
            return Ok(());
        }
        Err("the list is not sorted".to_owned())
    }
}

#[test]
fn binheap_mostly_becomes_four_values() {
    let size = |heap: &Heap| heap.pre_order().len();
    let sizes: Vec<usize> = shrunk().iter().map(size).collect();
    check_sizes(&sizes, 4..=5, 95);
}
