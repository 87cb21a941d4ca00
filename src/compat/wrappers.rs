//! Old functions and methods, as thin wrappers around the current ones.
