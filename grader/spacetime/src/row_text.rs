//! Reads the cause and the state of a [`Row`]. Each protocol words them itself, and reports store
//! them as plain strings, so their parts can be found only by their punctuation.

use crate::Row;

impl Row {
    /// Shortens the cause to its name and first field, so that `RequestVote(term 2, last entry 0)`
    /// becomes `RequestVote, term 2`. A pair of numbers without a space, as in `Prepare (1,2)`, is
    /// left alone.
    #[must_use]
    pub fn cause_in_brief(&self) -> String {
        let split = self.cause.split_once(['(', '{']);
        let has_fields =
            |(name, fields): &(&str, &str)| !name.is_empty() && !begins_with_pair(fields);
        let Some((name, fields)) = split.filter(has_fields) else {
            return self.cause.clone();
        };
        let (field, rest) = fields.split_at(fields.find([',', ')', '}']).unwrap_or(fields.len()));
        // The first field may have fields of its own, whose brackets have to be closed.
        let closing: String = (field.matches(['(', '{']).rev())
            .map(|bracket| if bracket == "(" { ")" } else { " }" })
            .collect();
        let more = if !closing.is_empty() && rest.starts_with(',') {
            ", …"
        } else {
            ""
        };
        match field.trim() {
            "" => name.trim().to_owned(),
            field => format!("{}, {field}{more}{closing}", name.trim()),
        }
    }

    /// Returns the node's state up to the first `, `, which is usually its role.
    #[must_use]
    pub fn state_in_brief(&self) -> Option<&str> {
        self.state.as_deref()?.split(", ").next()
    }
}

/// Whether the text after an opening parenthesis begins as `1,2)` does.
fn begins_with_pair(text: &str) -> bool {
    let is_digit = |letter: char| letter.is_ascii_digit();
    let second = text.trim_start_matches(is_digit).strip_prefix(',');
    second.is_some_and(|second| second.trim_start_matches(is_digit).starts_with(')'))
}

#[cfg(test)]
mod tests {
    use crate::Row;

    #[test]
    fn a_message_is_named_by_its_first_field() {
        let brief = |cause: &str| {
            let cause = cause.to_owned();
            Row {
                cause,
                ..Row::default()
            }
            .cause_in_brief()
        };
        assert_eq!(
            brief("RequestVote(term 2, last entry 0)"),
            "RequestVote, term 2"
        );
        assert_eq!(
            brief("Prepare { ballot: 3, from: 1 }"),
            "Prepare, ballot: 3"
        );
        assert_eq!(brief("Ping()"), "Ping");
        assert_eq!(brief("Election timer"), "Election timer");
    }

    #[test]
    fn a_pair_of_numbers_stays_whole() {
        let row = |cause: &str| Row {
            cause: cause.to_owned(),
            state: Some("promises (12,3), accepts nothing".to_owned()),
            ..Row::default()
        };
        let promise = "Promise (12,3), reports x(1,1)";
        assert_eq!(row(promise).cause_in_brief(), promise);
        assert_eq!(row(promise).state_in_brief(), Some("promises (12,3)"));
        assert_eq!(row("Ack(12, 3)").cause_in_brief(), "Ack, 12");
        assert_eq!(row("Call(Write(7), 2)").cause_in_brief(), "Call, Write(7)");
        assert_eq!(row("Call(Put(7, 8))").cause_in_brief(), "Call, Put(7, …)");
        assert_eq!(row("(7, 8)").cause_in_brief(), "(7, 8)");
    }
}
