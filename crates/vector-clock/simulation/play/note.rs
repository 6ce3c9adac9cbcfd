//! A text that keeps concurrent edits side by side, with the help of a vector clock.

use stories::list;
use vector_clock::{CausalOrder, TimestampedEvent, VectorClock};

use super::history::{Edit, History};

pub(super) type Version = TimestampedEvent<Edit>;

pub(super) struct Note {
    server: String,
    pub(super) clock: VectorClock,
    pub(super) versions: Vec<Version>,
    pub(super) history: History,
}

impl Note {
    pub(super) fn new(server: &str) -> Self {
        Self {
            server: server.to_owned(),
            clock: VectorClock::new(),
            versions: Vec::new(),
            history: History::default(),
        }
    }

    pub(super) fn write(&mut self, text: String) -> Version {
        let edit = self.history.new_edit(&self.server, text);
        let version = Version::new(&mut self.clock, self.server.clone(), edit);
        self.store(version.clone());
        version
    }

    pub(super) fn receive(&mut self, version: Version) {
        self.clock.merge(&version.clock, &self.server);
        self.store(version);
    }

    fn store(&mut self, new: Version) {
        self.history.record(&new.payload);
        let order = |old: &Version| new.clock.compare(&old.clock);
        self.versions.retain(|old| order(old) != CausalOrder::After);
        if self
            .versions
            .iter()
            .all(|old| order(old) == CausalOrder::Concurrent)
        {
            self.versions.push(new);
            self.versions
                .sort_by(|a, b| a.payload.text.cmp(&b.payload.text));
        }
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let shown = || self.versions.iter().map(|it| &it.payload);
        if let Some(lost) = self
            .history
            .latest()
            .find(|edit| shown().all(|it| it != *edit))
        {
            return Err(format!(
                "{} has thrown away `{}`, although no other edit knew of it",
                self.server, lost.text
            ));
        }
        shown().try_for_each(|edit| self.history.check_not_replaced(&self.server, edit))
    }

    pub(super) fn facts(&self) -> [(&'static str, String); 2] {
        [
            (
                "note",
                list(self.versions.iter().map(|it| &it.payload.text)),
            ),
            ("clock", format_clock(&self.clock)),
        ]
    }
}

pub(super) fn format_clock(clock: &VectorClock) -> String {
    let nodes = clock.known_nodes();
    let counts = nodes
        .iter()
        .map(|node| format!("{node}:{}", clock.get(node)));
    format!("{{{}}}", Vec::from_iter(counts).join(", "))
}
