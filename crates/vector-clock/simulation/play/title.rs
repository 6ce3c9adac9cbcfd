//! A text in which the edit with the greatest Lamport timestamp wins.

use stories::list;
use vector_clock::{LamportClock, LamportTimestamp};

use super::history::{Edit, History};

pub(super) struct Title {
    server: String,
    clock: LamportClock,
    pub(super) winner: Option<(Edit, LamportTimestamp)>,
    pub(super) history: History,
}

impl Title {
    pub(super) fn new(server: &str) -> Self {
        Self {
            server: server.to_owned(),
            clock: LamportClock::new(server.to_owned()),
            winner: None,
            history: History::default(),
        }
    }

    pub(super) fn write(&mut self, text: String) -> (Edit, LamportTimestamp) {
        let edit = self.history.new_edit(&self.server, text);
        let stamp = self.clock.send();
        self.store(edit.clone(), stamp.clone());
        (edit, stamp)
    }

    pub(super) fn receive(&mut self, edit: Edit, stamp: LamportTimestamp) {
        self.clock.receive(&stamp);
        self.store(edit, stamp);
    }

    fn store(&mut self, edit: Edit, stamp: LamportTimestamp) {
        self.history.record(&edit);
        if self.winner.as_ref().is_none_or(|(_, old)| *old < stamp) {
            self.winner = Some((edit, stamp));
        }
    }

    fn text(&self) -> String {
        list(self.winner.iter().map(|(edit, _)| &edit.text))
    }

    pub(super) fn check(&self) -> Result<(), String> {
        self.winner
            .iter()
            .try_for_each(|(edit, _)| self.history.check_not_replaced(&self.server, edit))
    }

    pub(super) fn check_agreement(&self, other: &Self) -> Result<(), String> {
        let (ours, theirs) = (self.text(), other.text());
        if ours != theirs && self.history == other.history {
            return Err(format!(
                "{} shows `{ours}` and {} shows `{theirs}`",
                self.server, other.server
            ));
        }
        Ok(())
    }

    pub(super) fn facts(&self) -> [(&'static str, String); 2] {
        [
            ("title", self.text()),
            ("time", self.clock.now().to_string()),
        ]
    }
}
