// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View};

use super::Line;
use api::{Action, Problem, parse};

/// A text that grows by a line with each call.
#[derive(Default)]
pub struct Text(String);

impl Side<Line> for Text {
    fn apply(&mut self, line: &Line, view: &mut View) {
        self.0.push_str(&line.0);

        let actions = [
            Action::new("add", &[2, u64::MAX]),
            Action::new("add_2", &[0]),
            Action::new("crash", &[]),
            Action::new("merge", &[9, 9]),
        ];
        let parsed = parse(&self.0, &actions);
        let rule = match parsed.as_ref().map_err(|error| error.problem) {
            Ok(_) => {
                "`parse` reads one step from each line, and skips empty lines and lines that begin \
                 with `#`. Spaces around a line, a name or a number do not matter. (1.7)"
            }
            Err(Problem::Syntax) => {
                "A line must have the form `name(…)`, with arguments that consist of the digits 0 \
                 to 9. Otherwise `parse` reports `Syntax`, whatever else is wrong with the line. \
                 Lines count from 1. (1.7)"
            }
            Err(Problem::UnknownAction) => {
                "If a well-formed line names an action that does not exist, `parse` reports \
                 `UnknownAction`, whatever its arguments are. Lines count from 1. (1.7)"
            }
            Err(Problem::ArgumentCount) => {
                "If a line gives an action too many or too few arguments, `parse` reports \
                 `ArgumentCount`, even if one of them is too large. Lines count from 1. (1.7)"
            }
            Err(_) => {
                "If an argument is greater than its limit, or does not fit in 64 bits, `parse` \
                 reports `AboveLimit`. Lines count from 1. (1.7)"
            }
        };

        let result = match parsed {
            Ok(steps) => {
                let steps: Vec<String> = steps.iter().map(ToString::to_string).collect();
                format!("Ok([{}])", steps.join(", "))
            }
            Err(error) => format!("{:?} in line {}", error.problem, error.line),
        };
        let name = "parse() of these lines, for add with the limits [2, u64::MAX], add_2 with [0], \
                    crash with [] and merge with [9, 9],";
        view.text(name, result, rule);

        // End the line only now, so that `parse` sees a text without a final newline.
        self.0.push('\n');
    }
}
