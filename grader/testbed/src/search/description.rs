//! The text that identifies a run of a cluster in the file that [`rerun`](crate::rerun) writes.

use crate::engine::Settings;
use crate::faults::list::FaultList;
use crate::faults::source::FaultSource;

/// Writes the seed, followed by the list of faults if the run has one.
pub(crate) fn encode_run(settings: &Settings) -> String {
    match &settings.fault_source {
        FaultSource::Drawn => settings.seed.to_string(),
        FaultSource::Listed(faults) => format!("{}\n{}", settings.seed, faults.to_text()),
    }
}

pub(crate) fn decode_run(run: &str) -> Settings {
    let (seed, fault_source) = match run.split_once('\n') {
        Some((seed, faults)) => (seed, FaultSource::Listed(FaultList::from_text(faults))),
        None => (run, FaultSource::Drawn),
    };
    Settings {
        seed: seed.parse().unwrap_or_default(),
        fault_source,
        recorded: false,
    }
}
