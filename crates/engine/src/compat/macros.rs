//! Macros that write deprecated names. Each crate compiles this file, so that none has to export them.

#![allow(unused_macros, reason = "not every crate has both kinds of old names")]

/// `Old = module::New;` makes `Old` a deprecated alias of `module::New`. `compat` has to import `module`.
macro_rules! renamed_types {
    ($($old:ident $(<$generic:tt>)? = $first:ident $(:: $rest:ident)+;)+) => {$(
        #[deprecated = concat!("use `", stringify!($first), $("::", stringify!($rest),)+ "`")]
        pub type $old$(<$generic>)? = crate::compat::$first$(::$rest)+$(<$generic>)?;
    )+};
}

/// `impl Type { fn old(parameters) -> Output = new; }` gives `Type` a deprecated method that calls `new`.
macro_rules! renamed_methods {
    ($(impl $type:ident $(<$generic:tt $(: $bound:ident)?>)? {
        $($($head:ident)+ ($($parameters:tt)*) $(-> $output:ty)? = $new:ident;)+
    })+) => {$(
        impl$(<$generic $(: $bound)?>)? $type$(<$generic>)? {
            $(renamed_method! { $new [$($head)+] [$(-> $output)?] $($parameters)* })+
        }
    )+};
}

/// One method of `renamed_methods!`. The first three rules take the receiver apart from the parameters.
macro_rules! renamed_method {
    ($new:ident $head:tt $output:tt &$self:ident $(, $name:ident: $type:ty)*) => {
        renamed_method! { $new $head $output [&$self,] [$self,] $($name: $type),* }
    };
    ($new:ident $head:tt $output:tt &mut $self:ident $(, $name:ident: $type:ty)*) => {
        renamed_method! { $new $head $output [&mut $self,] [$self,] $($name: $type),* }
    };
    ($new:ident $head:tt $output:tt $self:ident $(, $name:ident: $type:ty)*) => {
        renamed_method! { $new $head $output [$self,] [$self,] $($name: $type),* }
    };
    ($new:ident $head:tt $output:tt $($name:ident: $type:ty),*) => {
        renamed_method! { $new $head $output [] [] $($name: $type),* }
    };
    ($new:ident [$($head:tt)+] [$($output:tt)*] [$($receiver:tt)*] [$($self:tt)*] $($name:ident: $type:ty),*) => {
        #[deprecated = concat!("use `", stringify!($new), "`")]
        pub $($head)+($($receiver)* $($name: $type),*) $($output)* {
            Self::$new($($self)* $($name),*)
        }
    };
}
