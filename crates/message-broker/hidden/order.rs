//! Criterion "order": each partition is delivered in order, whatever happens to it. The histories
//! need groups with several members, so their points count towards "promises".

use std::collections::BTreeMap;

use super::driver::{self, Rule};
use super::history::{History, World, histories};
use super::model::rules;
use super::progress::{self, Essential};
use super::random_calls::{self, MaxPartitions};
use super::{check_rule, config};
use crate::{BrokerConfig, ConsumedMessage, DeliverySemantics, Offset, PartitionId};

const IN_ORDER: &str = "A partition must be delivered in order, without gaps. (1.5)";

#[test]
fn nothing_overtakes_a_message_that_went_back() {
    let settings = BrokerConfig {
        ack_timeout_ms: 100,
        ..config()
    };
    let name = "order::nothing_overtakes_a_message_that_went_back";
    let runs = 110;
    progress::check_essential(name, runs, settings, Essential::Order, || {
        vec![
            (3, random_calls::publishes()),
            (6, random_calls::polls()),
            (3, random_calls::nacks(MaxPartitions(2))),
            (1, random_calls::acks(MaxPartitions(1))),
            (1, random_calls::pauses_then_polls()),
            (1, random_calls::joins()),
        ]
    });
}

/// Within a poll, the offsets of a partition go up by one. Between polls they may go back, but
/// never leave a gap. `next` holds the first offset of each partition that was never delivered.
fn check_no_gap(
    next: &mut BTreeMap<PartitionId, Offset>,
    polled: &[ConsumedMessage],
) -> Result<(), String> {
    let mut last: BTreeMap<PartitionId, Offset> = BTreeMap::new();
    for message in polled {
        let (partition, offset) = (message.partition, message.offset);
        let first_new = next.entry(partition).or_insert(0);
        if offset > *first_new {
            return Err(format!(
                "A poll delivered t:{partition} [{offset}], expected [{first_new}] or an earlier \
                 offset. {IN_ORDER}"
            ));
        }
        *first_new = (*first_new).max(offset + 1);

        if let Some(before) = last.insert(partition, offset)
            && offset != before + 1
        {
            return Err(format!(
                "One poll delivered t:{partition} [{offset}] right after [{before}], expected \
                 [{}]. {IN_ORDER}",
                before + 1
            ));
        }
    }
    Ok(())
}

#[test]
fn no_history_leaves_a_gap_in_what_is_delivered() {
    let name = "order::no_history_leaves_a_gap_in_what_is_delivered";
    let runs = 45;
    testbed::property(name, runs, histories(), |history| {
        let settings = BrokerConfig {
            max_unacked_messages: 12,
            ..config()
        };
        let mut world = World::new(settings, DeliverySemantics::AtLeastOnce);
        run_without_gaps(&mut world, &history).map_err(|rule| world.explain(&rule))
    });
    check_rule(&rules::ORDER);
    driver::check(Rule::Order, 0..39);
}

fn run_without_gaps(world: &mut World, History(steps): &History) -> Result<(), String> {
    let mut next = BTreeMap::new();
    for step in steps {
        check_no_gap(&mut next, &world.step(step)?)?;
    }
    for message in world.finish()? {
        check_no_gap(&mut next, &[message])?;
    }
    world.check_nothing_lost().map_err(testbed::no_progress)
}
