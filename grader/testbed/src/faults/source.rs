//! Decides the fate of each message, either at random or from a list of faults.

use crate::faults::list::{FaultList, Occurrence, Placement};
use crate::network::fate::Fate;
use crate::network::{Chance, Network};
use crate::process::NodeId;
use crate::random::draws::{Draws, Purpose, below};

/// Where a run gets its faults from.
#[derive(Debug, Clone)]
pub(crate) enum FaultSource {
    /// Faults are drawn from the seed, according to each link's settings.
    Drawn,
    /// Only the listed faults happen.
    Listed(FaultList),
}

impl FaultSource {
    /// Returns the fate of the `nth` message from `from` to `to`. Only a list needs its
    /// `occurrence`.
    pub(crate) fn fate(
        &self,
        draws: &Draws,
        network: &Network,
        (from, to, nth): (NodeId, NodeId, u32),
        occurrence: Option<Occurrence<'_>>,
    ) -> Fate {
        match self {
            FaultSource::Drawn => draw_fate(draws, network, from << 16 | to, u64::from(nth)),
            FaultSource::Listed(list) => list.find((from, to), occurrence).unwrap_or_default(),
        }
    }

    /// Whether a message's fate depends on its text.
    pub(crate) fn needs_message_text(&self) -> bool {
        matches!(self, FaultSource::Listed(list) if list.has_message_faults())
    }

    /// Returns where the shrinker has moved the planned fault `index`, if it has.
    pub(crate) fn placement(&self, index: u32) -> Option<Placement> {
        match self {
            FaultSource::Drawn => None,
            FaultSource::Listed(list) => list.placement(index),
        }
    }

    /// Whether the planned fault `index` happens.
    pub(crate) fn happens(&self, index: u32) -> bool {
        match self {
            FaultSource::Drawn => true,
            FaultSource::Listed(list) => list.includes_planned(index),
        }
    }
}

fn draw_fate(draws: &Draws, network: &Network, link: u64, nth: u64) -> Fate {
    let strikes = |chance: Chance, purpose| {
        !chance.is_never() && chance.strikes(draws.at(purpose, link, nth))
    };
    let spread = network.delay_max_us - network.delay_min_us;
    let late = |purpose| match spread {
        0 => 0,
        spread => below(draws.at(purpose, link, nth), spread + 1),
    };
    let mut fate = Fate {
        late_us: late(Purpose::Delay),
        ..Fate::default()
    };
    if strikes(network.straggling, Purpose::Straggling) {
        let bits = draws.at(Purpose::StraggleDelay, link, nth);
        fate.late_us += below(bits, network.straggle_max_us + 1);
    }
    fate.lost = strikes(network.loss, Purpose::Loss);
    if !fate.lost && !network.in_order && strikes(network.duplication, Purpose::Duplication) {
        fate.copy_late_us = Some(late(Purpose::DuplicateDelay));
    }
    fate
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::FaultSource;
    use crate::network::Network;
    use crate::network::fate::Fate;
    use crate::random::draws::Draws;
    use crate::time::ms;

    fn drawn(network: Network, count: u32) -> Vec<Fate> {
        let draws = Draws::new(11);
        (1..=count)
            .map(|nth| FaultSource::Drawn.fate(&draws, &network, (1, 2, nth), None))
            .collect()
    }

    #[test]
    fn delays_spread_over_the_whole_range() {
        let late: Vec<u64> = drawn(Network::new().delay(ms(1), ms(3)), 5_000)
            .iter()
            .map(|f| f.late_us)
            .collect();
        assert!(late.iter().all(|us| *us <= 2_000));
        assert!(late.iter().any(|us| *us > 1_950) && late.iter().any(|us| *us < 50));
    }

    #[test]
    fn the_longest_delay_is_drawn_too() {
        let longest = Duration::from_micros(1);
        let delayed = drawn(Network::new().delay(Duration::ZERO, longest), 50);
        assert!(delayed.iter().any(|fate| fate.late_us == 1));
        let straggling = Network::new().delay(ms(1), ms(1)).stragglers(1.0, longest);
        assert!(drawn(straggling, 50).iter().any(|fate| fate.late_us == 1));
    }

    #[test]
    fn a_fixed_delay_causes_no_faults() {
        let fates = drawn(Network::new().delay(ms(2), ms(2)), 50);
        assert!(fates.iter().all(|fate| *fate == Fate::default()));
    }

    #[test]
    fn faults_strike_as_often_as_they_should() {
        let lossy = Network::new()
            .delay(ms(1), ms(2))
            .loss(0.1)
            .duplication(0.2)
            .stragglers(0.05, ms(100));
        let fates = drawn(lossy, 20_000);
        let count = |has: fn(&Fate) -> bool| fates.iter().filter(|fate| has(fate)).count();
        let lost = count(|fate| fate.lost);
        let twice = count(|fate| fate.copy_late_us.is_some());
        let late = count(|fate| fate.late_us > 1_000);
        assert!((1_850..2_150).contains(&lost), "{lost} lost");
        assert!((3_450..3_750).contains(&twice), "{twice} duplicated");
        assert!((900..1_100).contains(&late), "{late} straggled");
        let latest = fates.iter().map(|fate| fate.late_us).max().unwrap();
        assert!((99_000..=101_000).contains(&latest));
        assert_eq!(count(|fate| fate.lost && fate.copy_late_us.is_some()), 0);
        assert_eq!(count(|fate| fate.copy_late_us > Some(1_000)), 0);
    }

    #[test]
    fn adding_duplication_does_not_change_losses_or_delays() {
        let plain = drawn(Network::new().loss(0.3), 200);
        let more = drawn(Network::new().loss(0.3).duplication(0.5), 200);
        let slim = |fates: Vec<Fate>| -> Vec<(bool, u64)> {
            fates.iter().map(|fate| (fate.lost, fate.late_us)).collect()
        };
        assert_eq!(slim(plain), slim(more));
    }

    #[test]
    fn each_link_has_its_own_random_stream() {
        let draws = Draws::new(3);
        let on = |from, to| -> Vec<u64> {
            let delay = |nth| {
                FaultSource::Drawn
                    .fate(&draws, &Network::new(), (from, to, nth), None)
                    .late_us
            };
            (0..20).map(delay).collect()
        };
        assert_ne!(on(1, 2), on(2, 1));
        assert_ne!(on(1, 2), on(1, 3));
    }

    #[test]
    fn an_ordered_link_makes_no_copies() {
        let fates = drawn(Network::new().duplication(1.0).in_order(true), 20);
        assert!(fates.iter().all(|fate| fate.copy_late_us.is_none()));
    }
}
