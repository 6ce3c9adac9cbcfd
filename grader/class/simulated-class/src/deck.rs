//! Deals the kinds of submission from a shuffled deck, so that even a small class has a good mix.

use crate::kind::Kind;
use crate::random::Random;

/// How often each kind occurs among forty students.
const DECK: &[(Kind, usize)] = &[
    (Kind::Nothing, 3),
    (Kind::Reference, 11),
    (Kind::Mutant, 12),
    (Kind::Unfinished, 3),
    (Kind::Starter, 1),
    (Kind::DoesNotCompile, 2),
    (Kind::EndlessLoop, 1),
    (Kind::LacksFunction, 1),
    (Kind::Forbidden, 1),
    (Kind::OtherExercise, 1),
    (Kind::Mishap, 4),
];

/// Returns the kind of submission for the student at `index`, and a serial number within that
/// kind for cycling through its variants.
pub(crate) fn card(seed: u64, exercise: &str, index: usize) -> (Kind, usize) {
    let size: usize = DECK.iter().map(|(_, count)| count).sum();
    let round = index / size;
    let cards = DECK.iter().flat_map(|(kind, count)| {
        let first = round * count;
        (first..first + count).map(|turn| (*kind, turn))
    });
    let mut cards: Vec<(Kind, usize)> = cards.collect();
    Random::new(seed, &["deck", exercise, &round.to_string()]).shuffle(&mut cards);
    cards[index % size]
}

/// Picks the indices of an author and of a student who copies from them.
pub(crate) fn copying_pair(seed: u64, students: usize) -> Option<(usize, usize)> {
    if students < 2 {
        return None;
    }
    let mut random = Random::new(seed, &["copying"]);
    let first = random.below(students);
    let second = (first + 1 + random.below(students - 1)) % students;
    Some((first, second))
}

#[cfg(test)]
mod tests {
    use super::{DECK, Kind, card, copying_pair};

    #[test]
    fn forty_students_submit_some_of_everything() {
        let mut dealt: Vec<_> = (40..80).map(|index| card(9, "quorum", index)).collect();
        dealt.sort_unstable();
        let turns = |(kind, count): &(Kind, usize)| {
            let kind = *kind;
            (*count..2 * count).map(move |turn| (kind, turn))
        };
        let mut expected: Vec<_> = DECK.iter().flat_map(turns).collect();
        expected.sort_unstable();
        assert_eq!(dealt, expected);
    }

    #[test]
    fn the_copying_pair_is_two_different_students() {
        assert_eq!(copying_pair(1, 1), None);
        for seed in 0..50 {
            let (first, second) = copying_pair(seed, 2).unwrap();
            assert_eq!(first + second, 1, "seed {seed}");
        }
    }
}
