//! Describes faults, and chooses the ones that a run gets. The engine and the world apply them.
//!
//! | Module | Contents |
//! |---|---|
//! | `category` | the kinds of fault that a handout can allow, such as "crash" |
//! | `instance` | one concrete fault, such as "node 2 is down from 10 ms to 50 ms" |
//! | `messages` | a fault that affects many messages over a period of time |
//! | `mix` | draws a few long, overlapping faults |
//! | `injector` | chooses the faults of a campaign, step by step |
//! | `list` | the faults that remain in a shrunk run |
//! | `source` | whether a run takes its faults from its seed or from such a list |

pub(crate) mod category;
pub(crate) mod injector;
pub(crate) mod instance;
pub(crate) mod list;
pub(crate) mod messages;
pub(crate) mod mix;
pub(crate) mod source;
