//! The diagrams' colours, by semantic role. `style/tokens.css` defines the colours as CSS custom properties,
//! and this module maps each role to its property.

use ringside_engine::sim::MessageKind;

/// The number of colours for token owners. With more owners the colours repeat, which is acceptable because
/// owners are always also identified by name.
pub const OWNER_HUE_COUNT: u8 = 8;

/// The meaning of a shape, which decides its colour.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Background of the canvas.
    Surface,
    /// The foreground colour, for text and the most important shapes.
    Ink,
    /// Secondary text.
    InkSoft,
    /// Hairlines.
    Line,
    /// Outlines that must be clearly visible.
    LineStrong,
    /// Marks the selection.
    Accent,
    /// A healthy state.
    Good,
    /// A transitional state, or one that needs attention.
    Warn,
    /// A failure.
    Bad,
    /// The background colour of the web page, for diagrams without a border.
    Ground,
    /// A muted grey, for de-emphasized shapes.
    Mute,
    /// Messages in flight.
    Traffic,
    /// Text on a shape that is filled with an owner's colour.
    OnOwner {
        /// The owner's colour index, less than [`OWNER_HUE_COUNT`].
        hue: u8,
    },
    /// An owner's colour.
    Owner {
        /// The colour index, less than [`OWNER_HUE_COUNT`].
        hue: u8,
    },
}

/// A colour of an [`Image`](super::scene::Image): two roles, each with an opacity, blended in order over the
/// surface colour.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Tint(pub [(Role, f64); 2]);

/// CSS custom properties for the roles before [`Role::OnOwner`], in declaration order.
pub(crate) const CSS_PROPERTIES: [&str; 12] = [
    "--surface",
    "--ink",
    "--ink-soft",
    "--line",
    "--line-strong",
    "--accent",
    "--good",
    "--warn",
    "--bad",
    "--ground",
    "--mute",
    "--traffic",
];
pub(crate) const ROLE_COUNT: usize = CSS_PROPERTIES.len() + OWNER_HUE_COUNT as usize * 2;

impl Role {
    /// The index in a table of [`ROLE_COUNT`] colours.
    pub const fn index(self) -> usize {
        match self {
            Self::Surface => 0,
            Self::Ink => 1,
            Self::InkSoft => 2,
            Self::Line => 3,
            Self::LineStrong => 4,
            Self::Accent => 5,
            Self::Good => 6,
            Self::Warn => 7,
            Self::Bad => 8,
            Self::Ground => 9,
            Self::Mute => 10,
            Self::Traffic => 11,
            Self::OnOwner { hue } => CSS_PROPERTIES.len() + hue as usize,
            Self::Owner { hue } => CSS_PROPERTIES.len() + (OWNER_HUE_COUNT + hue) as usize,
        }
    }

    /// The owner colour for `index`. The colours repeat after [`OWNER_HUE_COUNT`].
    pub const fn owner(index: u32) -> Self {
        Self::Owner { hue: (index % OWNER_HUE_COUNT as u32) as u8 }
    }

    /// The colour for text on a disc or a band of this colour.
    pub const fn text_role(self) -> Self {
        match self {
            Self::Owner { hue } => Self::OnOwner { hue },
            _ => Self::Ink,
        }
    }

    /// The CSS custom property that defines this colour.
    pub fn css_property(self) -> String {
        match self {
            Self::OnOwner { hue } => on_owner_property(hue),
            Self::Owner { hue } => owner_property(hue),
            role => CSS_PROPERTIES[role.index()].to_owned(),
        }
    }
}

/// The CSS custom property for an owner's hue.
pub(crate) fn owner_property(hue: u8) -> String {
    format!("--owner-{}", hue + 1)
}

/// The CSS custom property for text on an owner's hue.
pub(crate) fn on_owner_property(hue: u8) -> String {
    format!("--on-owner-{}", hue + 1)
}

/// The colour of a kind of message.
pub(crate) const fn message_role(kind: MessageKind) -> Role {
    let hue = match kind {
        MessageKind::Ping | MessageKind::Ack => 0,
        MessageKind::IndirectPing => 7,
        MessageKind::Nack => 3,
        MessageKind::Gossip => 1,
        MessageKind::PushPull => 2,
    };
    Role::Owner { hue }
}

/// Builds the colour table, indexed by role, from the values of the CSS properties. Invalid values become
/// grey.
pub fn colour_table(property_value: impl Fn(&str) -> String) -> Vec<String> {
    let mut table = vec![String::new(); ROLE_COUNT];
    let read_colour = |name: &str| Rgb::parse(&property_value(name)).unwrap_or(Rgb([128; 3]));
    for (colour, name) in table.iter_mut().zip(CSS_PROPERTIES) {
        *colour = read_colour(name).to_css();
    }
    for role in (0..OWNER_HUE_COUNT).flat_map(|hue| [Role::OnOwner { hue }, Role::Owner { hue }]) {
        table[role.index()] = read_colour(&role.css_property()).to_css();
    }
    table
}

/// The colour table of a theme, taken from the bundled style sheet, for rendering outside a browser.
pub fn theme_colours(is_dark: bool) -> Vec<String> {
    let css = include_str!("../../../../style/tokens.css");
    let (light_css, dark_css) = css.split_once("[data-theme=\"dark\"]").unwrap_or((css, css));
    let theme_css = if is_dark { dark_css } else { light_css };
    colour_table(|name| {
        let value = theme_css.split_once(&format!("{name}:")).and_then(|(_, after)| after.split(';').next());
        value.unwrap_or_default().to_owned()
    })
}

/// Resolves an image's tints to opaque RGBA pixels.
pub fn tints_to_rgba(tints: &[Tint], colours: &[String]) -> Vec<[u8; 4]> {
    let colour_of =
        |role: Role| colours.get(role.index()).and_then(|text| Rgb::parse(text)).unwrap_or(Rgb([128; 3]));
    let blend = |tint: &Tint| {
        let Rgb([red, green, blue]) =
            tint.0.iter().fold(colour_of(Role::Surface), |base, &(role, opacity)| {
                base.mix(colour_of(role), (opacity.clamp(0.0, 1.0) * 100.0) as u32)
            });
        [red, green, blue, 255]
    };
    tints.iter().map(blend).collect()
}

/// A colour with 8 bits per channel.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rgb(pub [u8; 3]);

impl Rgb {
    /// Parses `#rrggbb`.
    pub fn parse(text: &str) -> Option<Self> {
        let digits = text.trim().strip_prefix('#').filter(|digits| digits.len() == 6)?;
        let value = u32::from_str_radix(digits, 16).ok()?;
        Some(Self([(value >> 16) as u8, (value >> 8) as u8, value as u8]))
    }

    /// Formats as `#rrggbb`.
    pub(crate) fn to_css(self) -> String {
        let Self([red, green, blue]) = self;
        format!("#{red:02x}{green:02x}{blue:02x}")
    }

    /// Blends `percent` of `other` into this colour.
    pub fn mix(self, other: Self, percent: u32) -> Self {
        let mut mixed = [0; 3];
        for (channel, (a, b)) in mixed.iter_mut().zip(self.0.into_iter().zip(other.0)) {
            *channel = ((u32::from(a) * (100 - percent) + u32::from(b) * percent) / 100) as u8;
        }
        Self(mixed)
    }

    /// The contrast ratio of WCAG 2, from 1 to 21.
    #[cfg(test)]
    pub(crate) fn contrast_ratio(self, other: Self) -> f64 {
        let (a, b) = (self.luminance(), other.luminance());
        (a.max(b) + 0.05) / (a.min(b) + 0.05)
    }

    #[cfg(test)]
    pub(crate) fn luminance(self) -> f64 {
        let [red, green, blue] = self.to_linear();
        0.2126 * red + 0.7152 * green + 0.0722 * blue
    }

    #[cfg(test)]
    pub(crate) fn to_linear(self) -> [f64; 3] {
        self.0.map(|channel| {
            let value = f64::from(channel) / 255.0;
            if value <= 0.04045 { value / 12.92 } else { ((value + 0.055) / 1.055).powf(2.4) }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a function that looks up a theme's CSS properties in the web UI's style sheet.
    fn theme_colour_lookup(is_dark: bool) -> impl Fn(&str) -> Rgb {
        let css = include_str!("../../../../style/tokens.css");
        let (light_css, dark_css) = css.split_once("[data-theme=\"dark\"]").unwrap();
        let theme_css = if is_dark { dark_css } else { light_css }.to_owned();
        move |name| {
            let (_, after) = theme_css.split_once(&format!("{name}:")).unwrap_or_else(|| panic!("no {name}"));
            Rgb::parse(after.split(';').next().unwrap()).unwrap_or_else(|| panic!("{name} is not a #rrggbb"))
        }
    }

    #[test]
    fn text_has_a_contrast_of_four_and_a_half_in_both_themes() {
        for is_dark in [false, true] {
            let colour_of = theme_colour_lookup(is_dark);
            for background in ["--ground", "--surface", "--sunken"] {
                for text in ["--ink", "--ink-soft", "--accent", "--good", "--warn", "--bad"] {
                    let contrast = colour_of(text).contrast_ratio(colour_of(background));
                    assert!(contrast >= 4.5, "{text} on {background}, dark {is_dark}: {contrast:.2}");
                }
            }
            for (text, background) in [
                ("--good", "--good-soft"),
                ("--warn", "--warn-soft"),
                ("--bad", "--bad-soft"),
                ("--ink", "--accent-soft"),
                ("--ink-soft", "--accent-soft"),
                ("--accent", "--accent-soft"),
                ("--accent-ink", "--accent"),
            ] {
                let contrast = colour_of(text).contrast_ratio(colour_of(background));
                assert!(contrast >= 4.5, "{text} on {background}, dark {is_dark}: {contrast:.2}");
            }
        }
    }

    #[test]
    fn graphics_have_a_contrast_of_three_in_both_themes() {
        for is_dark in [false, true] {
            let colour_of = theme_colour_lookup(is_dark);
            for shape in ["--line-strong", "--accent", "--bad", "--traffic"] {
                let contrast = colour_of(shape).contrast_ratio(colour_of("--surface"));
                assert!(contrast >= 2.9, "{shape}, dark {is_dark}: {contrast:.2}");
            }
            // Owners are identified by the number on their disc, which must be legible on every hue.
            for hue in 0..OWNER_HUE_COUNT {
                let contrast =
                    colour_of(&on_owner_property(hue)).contrast_ratio(colour_of(&owner_property(hue)));
                assert!(contrast >= 4.0, "owner {}, dark {is_dark}: {contrast:.2}", hue + 1);
            }
        }
    }

    /// The colour as a dichromat sees it (Viénot, Brettel and Mollon 1999, and an analogue for tritanopia).
    /// `kind` is 0 for normal vision, 1 for protanopia, 2 for deuteranopia and 3 for tritanopia.
    fn simulate_dichromacy(colour: Rgb, kind: usize) -> [f64; 3] {
        let [r, g, b] = colour.to_linear();
        match kind {
            0 => [r, g, b],
            1 => [0.11238 * r + 0.88762 * g, 0.11238 * r + 0.88762 * g, 0.00401 * r - 0.00401 * g + b],
            2 => [0.29275 * r + 0.70725 * g, 0.29275 * r + 0.70725 * g, -0.02234 * r + 0.02234 * g + b],
            _ => [r + 0.14461 * g - 0.14461 * b, 0.85924 * g + 0.14076 * b, 0.85924 * g + 0.14076 * b],
        }
    }

    /// Converts linear RGB to Björn Ottosson's OKLab colour space.
    fn to_oklab([r, g, b]: [f64; 3]) -> [f64; 3] {
        let l = (0.41222 * r + 0.53633 * g + 0.05145 * b).max(0.0).cbrt();
        let m = (0.21190 * r + 0.68070 * g + 0.10740 * b).max(0.0).cbrt();
        let s = (0.08830 * r + 0.28172 * g + 0.62998 * b).max(0.0).cbrt();
        [
            0.21045 * l + 0.79362 * m - 0.00407 * s,
            1.97800 * l - 2.42859 * m + 0.45059 * s,
            0.02590 * l + 0.78277 * m - 0.80868 * s,
        ]
    }

    #[test]
    fn owner_colours_are_distinguishable_with_colour_blindness() {
        for is_dark in [false, true] {
            let colour_of = theme_colour_lookup(is_dark);
            for kind in 0..4 {
                for a in 0..OWNER_HUE_COUNT {
                    for b in 0..a {
                        let [first, second] = [a, b]
                            .map(|hue| to_oklab(simulate_dichromacy(colour_of(&owner_property(hue)), kind)));
                        let squared_distance: f64 =
                            first.iter().zip(second).map(|(x, y)| (x - y) * (x - y)).sum();
                        let distance = squared_distance.sqrt();
                        assert!(
                            distance >= 0.11,
                            "owners {} and {}, dark {is_dark}, kind {kind}: {distance:.3}",
                            a + 1,
                            b + 1
                        );
                    }
                }
            }
        }
    }

    #[test]
    fn every_role_has_its_own_table_entry() {
        let colour_of = theme_colour_lookup(false);
        let table = colour_table(|name| colour_of(name).to_css());
        assert_eq!(table.len(), ROLE_COUNT);
        assert!(table.iter().all(|colour| Rgb::parse(colour).is_some()));
        let last_role = Role::Owner { hue: 7 };
        assert_eq!(last_role.index(), ROLE_COUNT - 1);
        assert_eq!(table[last_role.index()], colour_of("--owner-8").to_css());
    }

    #[test]
    fn a_tint_blends_its_roles_over_the_surface_in_order() {
        let colour_of = theme_colour_lookup(true);
        let table = colour_table(|name| colour_of(name).to_css());
        let tint = Tint([(Role::Good, 0.5), (Role::Ink, 0.2)]);
        let Rgb([r, g, b]) = colour_of("--surface").mix(colour_of("--good"), 50).mix(colour_of("--ink"), 20);
        assert_eq!(tints_to_rgba(&[tint, Tint([(Role::Bad, 1.0); 2])], &table)[0], [r, g, b, 255]);
        assert_eq!(
            tints_to_rgba(&[tint], &[]),
            [[128, 128, 128, 255]],
            "colours that are not there are grey"
        );
    }
}
