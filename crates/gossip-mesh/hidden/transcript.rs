//! Describes the inputs of a failed comparison for the student.

use std::fmt;

use super::observed::{Input, Settings};

pub(super) enum Event {
    Input(Input),
    /// The member with this id stops answering.
    Silence(String),
}

pub(super) struct Transcript<'a> {
    pub(super) settings: &'a Settings,
    pub(super) events: &'a [Event],
}

impl fmt::Display for Transcript<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let settings = self.settings;
        out.write_str("m1 has ")?;
        out.debug_struct("GossipConfig")
            .field("probe_interval", &settings.probe_interval)
            .field("probe_timeout", &settings.probe_timeout)
            .field("indirect_probes", &settings.indirect_probes)
            .field("suspicion_multiplier", &settings.suspicion_multiplier)
            .field("fanout", &settings.fanout)
            .field("max_piggyback", &settings.max_piggyback)
            .field("dead_retention", &settings.dead_retention)
            .finish()?;
        out.write_str(", and starts with ")?;
        match settings.size {
            1 => out.write_str("the seeds at the ports 2 and 3")?,
            size => write!(
                out,
                "a list of members at the ports 2 to {size}, all Alive@0"
            )?,
        }
        out.write_str(
            ". The Pings of its ticks are answered at once. Its inputs, up to the failure:",
        )?;

        // Consecutive ticks share a line.
        let is_tick = |event: &Event| matches!(event, Event::Input(Input::Tick));
        for group in self
            .events
            .chunk_by(|one, two| is_tick(one) && is_tick(two))
        {
            match group {
                [Event::Input(input)] => write!(out, "\n  {input}")?,
                [Event::Silence(member)] => {
                    write!(out, "\n  ({member} does not answer its next Ping)")?
                }
                ticks => write!(out, "\n  tick(), {} times", ticks.len())?,
            }
        }
        Ok(())
    }
}
