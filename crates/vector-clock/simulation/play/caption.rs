//! What an edit means for a server's note and title.

use stories::{Step, and_list};

use super::server::{Message, Server};

pub(super) const HARMS: &[(&str, &str)] = &[
    (
        "an edit replaces exactly the edits that it knew of",
        "A server keeps the wrong edits of the note.",
    ),
    (
        "a new title replaces the titles that it knew of",
        "A new title lost against the title that it replaced.",
    ),
    (
        "servers that got the same titles show the same one",
        "Two servers disagree about the title for good.",
    ),
];

pub(super) fn of(server: &Server, step: &mut Step<'_, Server>) {
    let (clock, title, time) = (step.after("clock"), step.after("title"), step.after("time"));
    match (step.input, step.received.map(|(_, message)| message)) {
        (["write", text], _) => {
            step.announce(format!("gives the note {text} the vector clock {clock}"))
        }
        (["title", text], _) => {
            step.announce(format!("gives the title {text} the Lamport time {time}"))
        }
        (_, Some(Message::Note(..))) if !step.sent.is_empty() => {
            step.announce("asks again for an edit whose clock it cannot read");
        }
        (_, Some(Message::Note(version, _))) => {
            let (text, removed) = (&version.payload.text, and_list(step.removed("note")));
            let versions = server.note.iter().flat_map(|note| &note.versions);
            let versions: Vec<_> = versions.map(|it| &it.payload.text).collect();
            if step.added("note").is_empty() {
                step.say(format!("ignores {text} as an edit that it has seen"));
            } else if versions.len() > 1 {
                step.announce(format!(
                    "keeps {} side by side as concurrent edits",
                    and_list(versions)
                ));
            } else if removed.is_empty() {
                step.say(format!("stores {text}"));
            } else {
                step.say(format!("replaces {removed} with {text}"));
            }
            if step.changed("clock").is_some() {
                step.say(format!("moves its clock to {clock}"));
            }
        }
        (_, Some(Message::Resend(version))) => {
            step.say(format!("sends {} again", version.payload.text))
        }
        (_, Some(Message::Title(edit, _))) => {
            step.say(match step.changed("title") {
                Some(_) => format!("takes over the title {title}"),
                None => format!("keeps the title {title} instead of {}", edit.text),
            });
            step.say(format!("moves its Lamport clock to {time}"));
        }
        _ => {}
    }
}
