//! Confirms that a test fails because of a mutant, and not by luck or by the clock.
//!
//! Each run draws its subject in a lottery. A suspected mutant has one ticket, and the correct
//! solutions share `n`. Failing on a correct solution disqualifies the test, so a test that fails
//! blindly hits a given suspect first with a probability of 1 in `n + 1`. A suspect is confirmed
//! once the product of these probabilities falls to 2^-24.

use std::time::Duration;

/// The evidence that confirms a suspect: luck produces this much with a probability of 2^-24.
const BITS_NEEDED: f64 = 24.0;
/// A test for a race fails only sometimes, so we give up only after this many passes in a row.
const MAX_PASSES_IN_A_ROW: u32 = 16;
/// With this many tickets for the correct solutions, three failures confirm a mutant. That matters
/// if the test hangs on it.
const MAX_TICKETS: usize = 256;
/// The minimum number of runs in a round. They are executed in parallel.
const MIN_ROUND_LEN: usize = 4;

/// What a test runs on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Subject {
    /// A mutant, by its index among the suspects.
    Suspect(usize),
    Correct,
}

struct Suspect {
    /// How long the test takes on it.
    time: Duration,
    bits: f64,
    passes_in_a_row: u32,
}

pub(super) struct Confirmation {
    suspects: Vec<Suspect>,
    time_when_correct: Duration,
    /// The bits of evidence that one failure adds in the current round.
    bits_each: f64,
}

impl Confirmation {
    /// Starts confirming one test. `times` says how long it took to fail on each suspect.
    pub(super) fn new(
        times: impl IntoIterator<Item = Duration>,
        time_when_correct: Duration,
    ) -> Self {
        let suspect = |time| Suspect {
            time,
            bits: 0.0,
            passes_in_a_row: 0,
        };
        Self {
            suspects: times.into_iter().map(suspect).collect(),
            time_when_correct: time_when_correct.max(Duration::from_millis(1)),
            bits_each: 0.0,
        }
    }

    /// Draws the next runs, or none once all suspects are settled. `draw(n)` must return a number
    /// below `n` that the test cannot predict.
    pub(super) fn next_round(&mut self, mut draw: impl FnMut(usize) -> usize) -> Vec<Subject> {
        let is_open =
            |it: &Suspect| it.bits < BITS_NEEDED && it.passes_in_a_row < MAX_PASSES_IN_A_ROW;
        let open: Vec<usize> = (0..self.suspects.len())
            .filter(|at| is_open(&self.suspects[*at]))
            .collect();
        if open.is_empty() {
            return Vec::new();
        }
        // Run correct solutions as often as mutants, or more often if they are much faster: up to
        // a quarter of the time that the suspects take.
        let time: Duration = open.iter().map(|at| self.suspects[*at].time).sum();
        let affordable = (time.div_duration_f64(self.time_when_correct) / 4.0) as usize;
        let tickets = affordable.min(MAX_TICKETS).max(open.len());
        self.bits_each = (tickets as f64 + 1.0).log2();
        let all = open.len() + tickets;
        let subject = |_| {
            open.get(draw(all))
                .map_or(Subject::Correct, |at| Subject::Suspect(*at))
        };
        (0..all.max(MIN_ROUND_LEN)).map(subject).collect()
    }

    /// Notes a run of the current round on a suspect.
    pub(super) fn record(&mut self, suspect: usize, has_failed: bool) {
        let suspect = &mut self.suspects[suspect];
        if has_failed {
            suspect.bits += self.bits_each;
            suspect.passes_in_a_row = 0;
        } else {
            suspect.passes_in_a_row += 1;
        }
    }

    pub(super) fn is_confirmed(&self, suspect: usize) -> bool {
        self.suspects[suspect].bits >= BITS_NEEDED
    }
}

/// A number below `bound`, from the operating system's randomness.
pub(super) fn secret_draw(bound: usize) -> usize {
    // The low 62 bits of a version 4 UUID are random.
    let (_, low) = uuid::Uuid::new_v4().as_u64_pair();
    ((low << 2 >> 2) % bound as u64) as usize
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::{Confirmation, Subject};

    const QUICK: Duration = Duration::from_millis(5);

    /// Returns a seeded `SplitMix64` generator of numbers below a bound.
    fn seeded_draw(mut state: u64) -> impl FnMut(usize) -> usize {
        move |bound| {
            state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
            let mixed = (state ^ (state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
            let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
            ((mixed ^ (mixed >> 31)) % bound as u64) as usize
        }
    }

    /// How many suspects are confirmed, and how many runs on suspects that took.
    fn confirmed(
        seed: u64,
        times: &[Duration],
        mut fails: impl FnMut(Subject) -> bool,
    ) -> (usize, usize) {
        let mut confirmation = Confirmation::new(times.to_vec(), QUICK);
        let mut draw = seeded_draw(seed);
        let mut runs = 0;
        loop {
            let round = confirmation.next_round(&mut draw);
            if round.is_empty() {
                let confirmed = (0..times.len()).filter(|at| confirmation.is_confirmed(*at));
                return (confirmed.count(), runs);
            }
            for subject in round {
                match (subject, fails(subject)) {
                    (Subject::Correct, true) => return (0, runs),
                    (Subject::Correct, false) => {}
                    (Subject::Suspect(at), has_failed) => {
                        runs += 1;
                        confirmation.record(at, has_failed);
                    }
                }
            }
        }
    }

    #[test]
    fn a_test_that_fails_at_random_or_in_a_rhythm_confirms_nothing() {
        for (seed, suspects) in (0..600).zip([1, 2, 30].into_iter().cycle()) {
            for one_in in [1, 2, 3, 10, 50] {
                let times = vec![QUICK; suspects];
                let mut coin = seeded_draw(!seed);
                let (found, _) = confirmed(seed, &times, |_| coin(one_in) == 0);
                assert_eq!(found, 0, "seed {seed}, one run in {one_in} fails at random");
                let mut clock = (0..one_in).cycle();
                let (found, _) = confirmed(seed, &times, |_| clock.next() == Some(0));
                assert_eq!(found, 0, "seed {seed}, every {one_in}th run fails");
            }
        }
    }

    #[test]
    fn a_test_that_finds_a_mistake_in_most_runs_confirms_it() {
        for seed in 0..200 {
            let mut coin = seeded_draw(!seed);
            let fails = |subject| match subject {
                Subject::Suspect(0) => true,
                Subject::Suspect(1) => coin(4) > 0,
                _ => false,
            };
            let (found, _) = confirmed(seed, &[QUICK; 3], fails);
            assert_eq!(found, 2, "seed {seed}: the third suspect never fails again");
        }
    }

    #[test]
    fn a_mutant_on_which_the_test_hangs_runs_only_a_few_times() {
        let run = |seed| {
            confirmed(seed, &[Duration::from_secs(10)], |it| {
                it != Subject::Correct
            })
        };
        let (found, runs): (Vec<usize>, Vec<usize>) = (0..100).map(run).unzip();
        assert_eq!(found, [1; 100], "seeds 0 to 99");
        let runs: usize = runs.iter().sum();
        assert!(
            (300..400).contains(&runs),
            "{runs} runs for seeds 0 to 99, expected 3 or 4 each"
        );
    }
}
