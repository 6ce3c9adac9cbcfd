//! The hidden tests. They need no network, clock or runtime: a test carries each message itself,
//! and polls the futures by hand, so it decides exactly how calls overlap.
//!
//! The criteria are `deltas`, `deletions`, `modes`, `averages` and `membership`. The other files
//! are helpers:
//!
//! - `clusters` and `members` generate random calls, and the `*_side.rs` files perform them on both
//!   the submission and the reference.
//! - `explore` tries every order of deltas for a short history, and `diagram` draws a failed one.
//! - `overlaps` runs several calls at the same time.
//! - `key_nodes`, `member_nodes` and `poll` have shorthands, and `rules` has shared messages.

// generated: modules
mod averages;
mod clusters;
mod deletions;
mod deltas;
mod diagram;
mod explore;
mod key_nodes;
mod member_nodes;
mod members;
mod membership;
mod modes;
mod overlaps;
mod poll;
mod rules;
// end generated

use ::gossip_discovery as reference;
