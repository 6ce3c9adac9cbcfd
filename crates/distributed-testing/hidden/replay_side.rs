// Included once for each side of the comparison, which is `api` there.

use testbed::{Side, View};

use super::Line;
use api::{Action, parse};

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
        let rule = "`parse` reads one step per line, and skips empty lines and `#` comments. An error names the \
                    first wrong line. If that line has several problems, the first in this list is reported: \
                    `Syntax`, `UnknownAction`, `ArgumentCount`, `AboveLimit`. (1.7)";
        let result = match parse(&self.0, &actions) {
            Ok(steps) => format!(
                "Ok([{}])",
                steps
                    .iter()
                    .map(ToString::to_string)
                    .collect::<Vec<_>>()
                    .join(", ")
            ),
            Err(error) => format!("{:?} in line {}", error.problem, error.line),
        };
        let name = "parse() of these lines, for add with the limits [2, u64::MAX], add_2 with [0], crash with [] and merge with [9, 9],";
        view.text(name, result, rule);
        self.0.push('\n');
    }
}
