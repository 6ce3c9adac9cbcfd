//! The rules that a comparison checks for direct and indirect probes.

use std::collections::BTreeSet;

use super::observed::{Input, Liveness, Message, name_at};
use super::step::{Outcome, Step, ensure, join_distinct};

impl Step<'_> {
    pub(super) fn check_probes(&self) -> Outcome {
        match self.input {
            Input::Tick => self.check_ping_of_tick(),
            Input::Ping { .. } => self.check_acks(
                "A Ping must be answered with an Ack that has the same seq, sent to the address \
                 that the Ping came from. (1.4)",
            ),
            _ => Ok(false),
        }
    }

    fn check_ping_of_tick(&self) -> Outcome {
        let open = &self.past.unanswered;
        let due = self
            .before
            .live_others()
            .filter(|member| !open.contains(&member.id));
        let due: Vec<u16> = due.filter_map(|member| member.port).collect();
        let pinged: Vec<u16> = self.outputs.pinged().collect();
        ensure!(
            pinged.len() == due.len().min(1) && pinged.iter().all(|to| due.contains(to)),
            "m1 pings the ports {pinged:?}, expected {}. The probes of {open:?} are still open. \
             Each tick must ping one live member that has no open probe. (1.4)",
            if due.is_empty() {
                "none".to_owned()
            } else {
                format!("one of {due:?}")
            }
        );

        let Some(&to) = pinged.first() else {
            return Ok(false);
        };
        let timer = format!("probe_timeout_{}", name_at(to));
        let timers = &self.outputs.timers;
        let delay = self.past.settings.probe_timeout;
        ensure!(
            timers.get(&timer) == Some(&delay.into()),
            "m1 sets the timers {timers:?} (in ms), expected {timer} after {delay} ms. A tick \
             that pings a member must set this timer to probe_timeout. (1.4, 1.13)"
        );
        self.check_fields_of_pings()
    }

    fn check_fields_of_pings(&self) -> Outcome {
        for (_, message) in &self.outputs.sent {
            if let Message::Ping { from, has_new_seq } = message {
                ensure!(
                    from == "m1",
                    "m1's Ping has {from} as `from`, expected m1. The `from` of a Ping is its \
                     sender. (1.2)"
                );
                ensure!(
                    *has_new_seq,
                    "m1's Ping has the same seq as an earlier Ping, but every Ping must have a \
                     new seq (1.4, 1.5)"
                );
            }
        }
        Ok(true)
    }

    fn check_acks(&self, rule: &str) -> Outcome {
        let [actual, expected] = [self.outputs, self.reference_outputs].map(|outputs| {
            let acks = outputs
                .sent
                .iter()
                .filter_map(|(to, message)| match message {
                    Message::Ack { seq, from } => {
                        Some(format!("Ack {{ seq: {seq}, from: {from} }} to port {to}"))
                    }
                    _ => None,
                });
            join_distinct(acks, "no Ack")
        });
        ensure!(
            actual == expected,
            "m1 sends {actual}, expected {expected}. {rule}"
        );
        let mut sent = self.outputs.sent.iter();
        Ok(sent.any(|(_, message)| matches!(message, Message::Ack { .. })))
    }

    pub(super) fn check_indirect_probes(&self) -> Outcome {
        match self.input {
            Input::Timer(name) => match name.strip_prefix("probe_timeout_") {
                Some(target) => self.check_requests_to_helpers(target),
                None => Ok(false),
            },
            Input::PingReq { target, .. } => {
                let pinged: Vec<u16> = self.outputs.pinged().collect();
                let expected: Vec<u16> = self.reference_outputs.pinged().collect();
                ensure!(
                    pinged == expected,
                    "m1 pings the ports {pinged:?}, expected {expected:?}. A helper must ping the \
                     target of the PingReq, which is {target}. (1.5)"
                );
                self.check_acks(
                    "A helper must not send an Ack before the target has answered its Ping. (1.5)",
                )?;
                self.check_fields_of_pings()
            }
            Input::Ack { .. } => self.check_acks(
                "When the target of a PingReq answers, and only then, the helper must send the \
                 requester an Ack. That Ack has the PingReq's seq, and the target as `from`. \
                 (1.5)",
            ),
            _ => Ok(false),
        }
    }

    fn check_requests_to_helpers(&self, about: &str) -> Outcome {
        let mut asked = BTreeSet::new();
        for (to, message) in &self.outputs.sent {
            if let Message::PingReq {
                from,
                target,
                has_seq_of_ping,
            } = message
            {
                ensure!(
                    from == "m1" && target == about,
                    "m1's PingReq is from {from} about {target}, expected from m1 about {about} \
                     (1.5)"
                );
                ensure!(
                    *has_seq_of_ping,
                    "m1's PingReq must have the same seq as its Ping to {about}, but it has a \
                     different one (1.5)"
                );
                asked.insert(*to);
            }
        }

        if !self.past.silent.contains_key(about) {
            ensure!(
                asked.is_empty(),
                "m1 sends a PingReq to the ports {asked:?}, expected none, because the probe of \
                 {about} is already over (1.4)"
            );
            return Ok(false);
        }

        let others = self.before.live_others();
        let helpers = others.filter(|member| member.state == Liveness::Alive && member.id != about);
        let helpers: BTreeSet<u16> = helpers.filter_map(|member| member.port).collect();
        let min = helpers.len().min(1);
        let max = self.past.settings.indirect_probes;
        ensure!(
            asked.is_subset(&helpers) && (min..=max).contains(&asked.len()),
            "m1 sends a PingReq to the ports {asked:?}, expected {min} to {max} of {helpers:?}. \
             It must ask up to indirect_probes other members that are Alive. (1.5)"
        );

        let timer = format!("indirect_timeout_{about}");
        let timers = &self.outputs.timers;
        let settings = &self.past.settings;
        let delay = (settings.probe_interval - settings.probe_timeout).max(settings.probe_timeout);
        ensure!(
            asked.is_empty() || timers.get(&timer) == Some(&delay.into()),
            "m1 sets the timers {timers:?} (in ms), expected {timer} after {delay} ms (1.13)"
        );
        Ok(!asked.is_empty())
    }
}
