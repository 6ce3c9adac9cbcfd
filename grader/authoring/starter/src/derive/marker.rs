//! Parses the comments with which an author controls the starter code.

/// A comment in the reference solution that says what students get.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Marker<'a> {
    /// `// given` keeps the next item unchanged.
    Given,
    /// `// solution` begins a region that is removed.
    Solution,
    /// `// end solution` ends that region.
    End,
    /// `// starter: code` is replaced with this code.
    Starter(&'a str),
}

impl<'a> Marker<'a> {
    /// Parses a line that contains only a marker. Spaces around the slashes do not matter.
    pub(crate) fn parse(line: &'a str) -> Option<Self> {
        match line.trim_start().strip_prefix("//")?.trim() {
            "given" => Some(Self::Given),
            "solution" => Some(Self::Solution),
            "end solution" => Some(Self::End),
            comment => {
                let code = comment.strip_prefix("starter:")?;
                Some(Self::Starter(code.trim_prefix(' ')))
            }
        }
    }
}

/// Returns whether `line` contains only a marker, such as `// solution`.
pub fn is_marker(line: &str) -> bool {
    Marker::parse(line).is_some()
}

/// Removes the regions of the solution from an example program, and puts in the starter's code.
/// Unlike a library's, an example's other code is given to students as it is.
pub(crate) fn example_for_students(text: &str) -> String {
    let mut starter = String::new();
    let mut is_solution = false;
    for line in text.split_inclusive('\n') {
        match Marker::parse(line) {
            Some(Marker::Solution) => is_solution = true,
            Some(Marker::End) => is_solution = false,
            Some(Marker::Starter(code)) => {
                let indent = &line[..line.len() - line.trim_start().len()];
                starter += &format!("{indent}{code}\n");
            }
            None if !is_solution => starter += line,
            Some(Marker::Given) | None => {}
        }
    }
    starter
}

#[cfg(test)]
mod tests {
    #[test]
    fn an_example_loses_its_solution_and_keeps_the_rest() {
        let example =
            "fn f() {\n    // starter: todo!()\n    // solution\n    g()\n    // end solution\n}\n";
        let starter = super::example_for_students(example);
        assert_eq!(starter, "fn f() {\n    todo!()\n}\n");
    }
}
