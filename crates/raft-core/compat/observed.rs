// Older overlays compare and print `State::role` as text, so the grader adds this to the module.

impl PartialEq<&str> for Role {
    fn eq(&self, name: &&str) -> bool {
        format!("{self:?}") == *name
    }
}

impl Display for Role {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        Debug::fmt(self, f)
    }
}
