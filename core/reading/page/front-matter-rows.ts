/** Splits front matter into the rows of a table. It goes by lines, so that invalid YAML or TOML loses no text. */

/** A comment, or any other line without a name, has an empty name. */
export type FrontMatterRow = readonly [name: string, value: string];

/** Matches `name: value` and TOML's `name = value`, unless the line is indented, a comment or a list item. */
const PROPERTY = /^([^\s#:=-][^:=]{0,100}?) ?(?::(?=\s|$)|=)(.*)$/;

const unquote = (text: string): string => text.trim().replace(/^(["'])(.*)\1$/, '$2');

/** Joins a value's lines. A list, whether it is `[a, b]` or has an item on each line, becomes `a, b`. */
function formatValue(first: string, otherLines: readonly string[]): string {
  const value = first.trim();
  const lines = otherLines.map((line) => line.trim()).filter((line) => line !== '');
  if (/^\[[^[\]]*\]$/.test(value) && lines.length === 0) return value.slice(1, -1).split(',').map(unquote).join(', ');
  if (value === '' && lines.every((line) => line.startsWith('- ')))
    return lines.map((line) => unquote(line.slice(2))).join(', ');
  // Nested properties keep their lines, and a text is wrapped anew.
  return value === '' ? lines.join('<br>') : unquote([value.replace(/^[>|][-+]?$/, ''), ...lines].join(' '));
}

/** Matches a whole link, code span or URL, or else a single character that could start emphasis. */
const LINK_CODE_OR_EMPHASIS = /\[[^[\]]{0,300}\]\([^()]{0,500}\)|`[^`]{1,300}`|https?:\S+|[*_~]/g;

/** Escapes `*`, `_` and `~` outside links and code, so that a glob in a value isn't read as emphasis. */
const escapeEmphasis = (value: string): string =>
  value.replaceAll(LINK_CODE_OR_EMPHASIS, (text) => (text.length === 1 ? `\\${text}` : text));

/** @returns each value as Markdown */
export function listFrontMatterRows(frontMatter: string): FrontMatterRow[] {
  const properties: { readonly name: string; readonly first: string; readonly lines: string[] }[] = [];
  for (const line of frontMatter.split('\n').filter((text) => text.trim() !== '')) {
    const [, name = '', first = line] = PROPERTY.exec(line) ?? [];
    const last = properties.at(-1);
    if (name === '' && last !== undefined && (last.name === '' || !line.startsWith('#'))) last.lines.push(line);
    else properties.push({ name: unquote(name), first, lines: [] });
  }
  return properties.map(({ name, first, lines }) => [name, escapeEmphasis(formatValue(first, lines))]);
}

/** Matches the settings of Docusaurus, Jekyll, Hugo, MkDocs and the like. The page's heading already has the title. */
const SITE_SETTING =
  /^(?:(?:sidebar|nav|toc|hide|pagination|menu)(?:[_-]\w+)?|(?:link|nav)?_?title|layout|permalink|slug|weight|order|has_(?:children|toc)|grand_parent|redirect_from|custom_edit_url|displayed_sidebar)$/i;

/** Finds the rows that only tell a site generator where and how to show the page. */
export function listSiteSettings(rows: readonly FrontMatterRow[]): FrontMatterRow[] {
  // Outside a site's navigation, a parent is another record.
  const hasNavigation = rows.some(([name]) => name === 'nav_order');
  return rows.filter(([name]) => SITE_SETTING.test(name) || (hasNavigation && name === 'parent'));
}
