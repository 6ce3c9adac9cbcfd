//! What the reference does beyond the handout, and what the hidden tests cannot check.

mod background_work;
mod requests;
mod stored_state;
mod support;
