//! The text that identifies a run of a cluster in the file that [`rerun`](crate::rerun) writes.

use crate::engine::Settings;
use crate::faults::list::FaultList;
use crate::faults::source::Fates;

/// The seed, and then the faults unless they are drawn.
pub(crate) fn description(settings: &Settings) -> String {
    match &settings.fates {
        Fates::Drawn => settings.seed.to_string(),
        Fates::Listed(faults) => format!("{}\n{}", settings.seed, faults.to_text()),
    }
}

pub(crate) fn described(run: &str) -> Settings {
    let (seed, faults) = run.split_once('\n').unzip();
    Settings {
        seed: seed.unwrap_or(run).parse().unwrap_or_default(),
        fates: faults.map_or(Fates::Drawn, |it| Fates::Listed(FaultList::from_text(it))),
        recorded: false,
    }
}
