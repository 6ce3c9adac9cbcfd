//! Beyond the handout: stores what each follower has confirmed, so that a restarted leader still
//! reports the drift of a follower that is down. A solution may keep this in memory.

use node_kit::{Writes, bounds};

use super::Tables;
use crate::PrkDbError;

/// Names of followers, each with the id of the last change that it has confirmed.
const FOLLOWERS: &str = "followers";

impl Tables {
    /// The followers that have ever sent a request, each with the number of the last change that it
    /// has confirmed.
    pub(crate) async fn followers(&self) -> Result<Vec<(String, u64)>, PrkDbError> {
        let feed = self.feed.lock().await;
        let followers = self.store.range(FOLLOWERS, bounds::<&[u8]>(..))?;
        let text = String::from_utf8_lossy_owned;
        let followers = followers.into_iter().map(|(name, position)| {
            let confirmed = feed.number(&text(position));
            (text(name), confirmed.unwrap_or(0))
        });
        Ok(followers.collect())
    }

    /// Remembers what a follower has confirmed, for the time after a restart.
    pub(crate) fn save_follower(&self, name: &str, position: &str) -> Result<(), PrkDbError> {
        let mut writes = Writes::new();
        writes.put(FOLLOWERS, name, position);
        Ok(self.store.commit(writes)?)
    }
}
