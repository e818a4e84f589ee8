/**
 * Tells whether a link's text could mislead the reader about where it leads, as in `[github.com](https://example.com)`.
 */

/** Matches a file name such as `README.md`, which would otherwise look like a host name. */
const FILE_EXTENSION = /^[^/]*\.(?:[cm]?[jt]sx?|json|md|ya?ml|toml|xml|html?|css|txt|rb|go|java|kt|sql|png|svg|pdf)$/;
/** A longer text isn't checked, and always shows its destination. */
const MAX_LABEL_LENGTH = 300;
const toComparable = (address: string): string =>
  `${address.replace(/^(?:[a-z]+:\/\/)?(?:www\.)?/, '').replace(/\/$/, '')}/`;

/** Matches a word that looks like an address, such as `https://a`, `example.com` or `10.0.0.1`. */
const ADDRESS_LIKE = /:\/\/|[\p{L}\d]\.\p{L}{2}|\d\.\d+\.\d+\.\d/u;

/** Whether a link's text could be taken for an address other than its destination. */
function namesOtherAddress(text: string, { href, hostname }: URL): boolean {
  const words = text
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll('。', '.')
    .replaceAll(/[*_`~\\]/g, '')
    .split(/[\s()<>[\]"',;]+/);
  return words
    .map((word) => word.replace(/[.:!?]$/, ''))
    .filter((word) => ADDRESS_LIKE.test(word) && !FILE_EXTENSION.test(word))
    .some((word) => !toComparable(href.toLowerCase()).startsWith(toComparable(word)) && !hostname.endsWith(`.${word}`));
}

/** Whether a link has to show its destination, because its text is missing or misleading. */
export const hidesDestination = (text: string, url: URL): boolean =>
  text.trim() === '' || text.length > MAX_LABEL_LENGTH || namesOtherAddress(text, url);
