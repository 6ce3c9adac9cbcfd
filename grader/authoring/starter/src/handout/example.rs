//! The usage example of section 3.

use super::breach::HandoutBreach;
use super::contents::Block;
use super::document::Handout;

/// A program that the handout shows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Example {
    /// The program's source code.
    pub code: String,
    /// The line of the handout on which the code begins.
    pub line: usize,
}

/// The rustdoc attributes for blocks that are not expected to run successfully.
const NOT_RUN: [&str; 4] = ["ignore", "no_run", "should_panic", "compile_fail"];

impl Handout {
    /// Returns the complete program in section 3.
    ///
    /// Fails unless there is exactly one such program, and it is meant to run.
    pub fn usage_example(&self) -> Result<Example, HandoutBreach> {
        let section = self.section(3);
        let programs: Vec<&Block> = section
            .iter()
            .flat_map(|passage| &passage.blocks)
            .filter(|block| block.is_rust() && has_main(&block.code))
            .collect();
        match programs[..] {
            [] => Err(HandoutBreach::missing(
                "section 3 shows no program",
                "add a ```rust block with a `fn main()` that uses the crate and asserts the result",
            )),
            [block] => match block
                .language
                .iter()
                .find(|word| NOT_RUN.contains(&word.as_str()))
            {
                Some(word) => Err(HandoutBreach::at(
                    block.line,
                    format!("the usage example is marked `{word}`, but it must run"),
                    "mark it only as `rust`",
                )),
                None => Ok(Example {
                    code: block.code.clone(),
                    line: block.code_line,
                }),
            },
            [_, second, ..] => Err(HandoutBreach::at(
                second.line,
                "section 3 shows a second program with `fn main`",
                "combine the two, or remove `fn main` from the one that is only a fragment",
            )),
        }
    }
}

fn has_main(code: &str) -> bool {
    code.lines().any(|line| {
        let line = line.trim_start();
        line.starts_with("fn main(") || line.starts_with("async fn main(")
    })
}
