//! The program behind `cargo xtask play`, `why` and `replay` for this exercise.

mod play;

stories::main!(play::Node);
