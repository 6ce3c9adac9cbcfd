//! A client asks time servers over a faulty network.

use std::time::Duration;

use testbed::campaign::Injector;
use testbed::{Random, block_on, ms};
use time_and_clocks::{NTPClient, NTPError};

use crate::machine::{Machine, ROUNDING};
use crate::network::Network;

/// Whether the process may be paused between two readings of its clocks.
#[derive(PartialEq)]
pub enum Pauses {
    Never,
    Allowed,
}

/// Checks that the bounds contain the true time of some moment during the call, and returns their
/// width.
fn check_bounds(client: &NTPClient, machine: &Machine) -> Result<f64, String> {
    let true_time = || machine.clocks().true_time;
    let before = true_time();
    let (earliest, latest) = client.bounds().ok_or("no bounds after a success (1.4)")?;
    let (earliest, latest) = (machine.seconds_at(earliest), machine.seconds_at(latest));
    let outside = (earliest - true_time()).max(before - latest);
    if outside > ROUNDING {
        return Err(format!(
            "the true time is {:.0} µs outside the bounds, expected it within them (1.3)",
            outside * 1e6
        ));
    }

    let soon = true_time() + ROUNDING;
    if client.has_passed(machine.time_at(soon)) && true_time() < soon {
        return Err("has_passed is true of a time in the future (1.3)".to_owned());
    }
    Ok(latest - earliest)
}

fn check_sync(result: &Result<f64, NTPError>, network: &Network) -> Result<(), String> {
    let is_allowed = match result {
        Ok(_) => network.has_reply(),
        Err(NTPError::NoReply) => !network.has_reply(),
        Err(NTPError::NoMajority) => network.has_reply() && !network.is_majority_right(),
    };
    if !is_allowed {
        return Err(format!(
            "sync returns {result:?}, expected NoReply exactly if no reply has arrived, and no \
             other error while most servers are right (1.4)"
        ));
    }
    Ok(())
}

pub fn scenario(faults: &Injector, max_syncs: usize, pauses: Pauses) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let machine = Machine::new(faults);
    machine.clocks().may_pause = pauses == Pauses::Allowed;
    let count = 1 + random.below(7);
    // The faster the network, the more the drift during a round trip matters.
    let max_micros = random.pick(&[1, 1, 1_000, 200_000]);
    let one_way = Duration::from_micros(10 + random.below(max_micros) as u64);
    let network = Network::new(machine.clone(), count, one_way);
    faults.note(format_args!("{count} servers, {one_way:?} away"));
    let names = (0..count).map(|number| number.to_string()).collect();
    let mut client = NTPClient::new(names, machine.clone(), network.clone());

    // The bounds must hold if most servers were right at the last successful `sync`.
    let mut is_trusted = false;
    for _ in 0..=random.below(max_syncs) {
        let result = block_on(client.sync());
        faults.note(format_args!("sync: {result:?}"));
        check_sync(&result, &network)?;
        if result.is_ok() {
            is_trusted = network.is_majority_right();
        }

        for wait in [0, random.pick(&[1, 1_000, 3_600_000])] {
            machine.pass(ms(wait));
            if is_trusted {
                check_bounds(&client, &machine)?;
            }
        }
    }

    // One round may get stray replies, and eight more replace all samples.
    faults.stop();
    for _ in 0..8 {
        let _ = block_on(client.sync());
    }
    let result = block_on(client.sync());
    result.map_err(|error| format!("sync fails after the faults have ended: {error} (1.4)"))?;

    let width = check_bounds(&client, &machine)?;
    let max_width = one_way * 3;
    if width > max_width.as_secs_f64() {
        return Err(format!(
            "after the faults the bounds are {width} s wide, expected at most {max_width:?} (1.4)"
        ));
    }
    Ok(())
}
