//! Plays the steps of a history, by choosing the clients that take them.

use super::clients::Clients;
use super::steps::{Action, Step};
use super::version::SHORT_TIMEOUT_MS;

/// Catching up takes time, so a history does it only this often before its end.
const MAX_CATCH_UPS: usize = 8;

pub fn play(clients: &mut Clients<'_>, steps: &[Step]) -> Result<(), String> {
    let mut catch_ups = 0;
    for step in steps {
        if matches!(step.action, Action::CatchUp) {
            catch_ups += 1;
            if catch_ups > MAX_CATCH_UPS {
                continue;
            }
        }
        take(clients, step)?;
    }
    clients.finish()
}

fn choose(members: &[&'static str], step: &Step) -> Option<&'static str> {
    Some(members[step.member.checked_rem(members.len())?])
}

fn take(clients: &mut Clients<'_>, step: &Step) -> Result<(), String> {
    let settings = clients.settings;
    let topic = &settings.topics[step.topic % settings.topics.len()];
    let group = step.group % clients.groups.len();
    let members = clients.members(group);
    let is_erratic = !clients.groups[group].is_careful;

    // A newcomer reads all topics or only one. If the group is empty, it joins before any action.
    let mut absent = settings.members.to_vec();
    absent.retain(|it| !members.contains(it));
    let newcomer = choose(&absent, step).unwrap_or(settings.members[0]);
    let topics = match step.member {
        0..30 => settings.topics.as_slice(),
        _ => std::slice::from_ref(topic),
    };
    let needs_member = !matches!(step.action, Action::Publish(..) | Action::Leave);
    if members.is_empty() && (needs_member || clients.groups[group].topics.is_empty()) {
        clients.join(group, newcomer, topics)?;
    }
    let member = choose(&members, step).unwrap_or(newcomer);
    let holder = choose(&clients.holders(group), step).unwrap_or(member);

    match step.action {
        Action::Publish(count, keys, size) => clients.publish(topic, count, keys, size)?,
        Action::PublishBatch(count, keys, size) => {
            clients.publish_batch(topic, count, keys, size)?
        }
        Action::Join => clients.join(group, newcomer, topics)?,
        Action::Leave if !members.is_empty() => clients.leave(group, member)?,
        Action::ReplaceAllMembers => {
            for member in members {
                clients.leave(group, member)?;
            }
            clients.join(group, newcomer, topics)?;
        }
        Action::Rebalance => clients.rebalance(group),
        Action::Poll(max) => drop(clients.poll(group, member, max)?),
        Action::AllPoll(max) => clients.all_poll(group, max)?,
        Action::PollBeyondLimit => {
            for _ in 0..2 {
                clients.poll(group, member, settings.config.max_unacked_messages + 1)?;
            }
        }
        Action::Acknowledge(percent) => clients.acknowledge_share(group, holder, percent),
        Action::Nack(percent) if is_erratic => clients.nack(group, holder, percent),
        Action::NackInEachPartition(percent) if is_erratic => {
            clients.nack_in_each_partition(group, holder, percent)
        }
        Action::KeepFailing { nacks } if is_erratic => {
            for _ in 0..6 {
                if clients.poll(group, member, 30)?.is_empty() {
                    break;
                } else if nacks {
                    clients.nack(group, member, 100);
                } else {
                    clients.await_timeout();
                }
            }
        }
        Action::Commit if is_erratic => clients.commit(group, member)?,
        Action::Seek(target) if is_erratic => clients.seek(group, member, target)?,
        Action::AwaitTimeout => clients.await_timeout(),
        Action::Pause => clients.wait(SHORT_TIMEOUT_MS * 2 / 3),
        Action::CleanUp(expiry) => clients.clean_up(topic, expiry)?,
        Action::CreateAgain { deletes_first } => clients.create_again(topic, deletes_first)?,
        Action::CatchUp => clients.catch_up(group)?,
        _ => {}
    }
    Ok(())
}
