/**
 * Finds the password in an address, in each driver's syntax. The less certain a syntax is, the more the value has to
 * look like a password. Every pattern starts at `://` or `@` and has a maximum length, so the search takes linear time.
 */

import { isPlaceholder, isSamplePassword } from './example-values';

export interface Login {
  readonly offset: number;
  readonly end: number;
}

/** The start of the text after an `@` that is examined. */
const MAX_HOST_LENGTH = 64;

const DOMAIN = String.raw`(?:(?!v?\d+\.)[\w-]{1,63}(?:\.[\w-]{1,63}){0,8}\.[a-z]{2,24}|\d{1,3}(?:\.\d{1,3}){3})(?![\w-])`;
const HOST_AND_PORT = String.raw`[\w.-]{1,200}:\d{2,5}(?!\w)`;
const USER = String.raw`(?<user>[A-Za-z_][\w.$#-]{0,63})`;
const PASSWORD = String.raw`(?<password>[^\s"'\`<>@]{1,200})`;
/** Matches the start of a name that isn't part of a URL or a path. */
const NAME_START = String.raw`(?<![\w/.$#@-])`;
const ORACLE_PROGRAM = String.raw`(?:jdbc:oracle:\w{1,9}:|\b(?:sql(?:plus|ldr|cl)?|(?:exp|imp)dp|rman|target|userid|conn(?:ect)?)(?: -\w{1,9}){0,3}[ =]["']?)`;

/** Matches an `@` between a login and a host. Testing the host first rules out most mail addresses at once. */
const around = (login: string, host: string): RegExp => new RegExp(`@(?=${host})(?<=${login}@)`, 'gi');

const hasLetterAndOther = (password: string): boolean => /[a-z]/i.test(password) && /[^a-z._/:-]/i.test(password);
const isMixed = (password: string): boolean => [/[a-z]/, /[A-Z]/, /[^A-Za-z._-]/].every((kind) => kind.test(password));

/** Whether `://name:text/more@` is rather a host, its port and a path, as in `http://localhost:3000/@ada`. */
function isPortAndPath(password: string, user: string, precedingText: string): boolean {
  const [port = ''] = password.split('/', 1);
  if (/^\d{1,5}$/.test(port)) return /(?:http|ws)s?$/i.test(precedingText) || /\.|^localhost$/.test(user);
  return user.length === 1 || /port/i.test(port) || isPlaceholder(port);
}

interface Syntax {
  readonly pattern: RegExp;
  readonly isPassword?: (password: string, user: string, precedingText: string) => boolean;
}

const SYNTAXES: readonly Syntax[] = [
  // postgres://app:…@db
  { pattern: /:\/\/(?<user>[^\s/:@?#"'`<>]{0,200}):(?<password>[^\s/@"'`<>]{1,200})@/g },
  // The same with a `/` in the password, which many drivers accept.
  {
    pattern: new RegExp(
      String.raw`://(?<user>[\w.%+-]{0,200}):${PASSWORD}@(?=${DOMAIN}|${HOST_AND_PORT}|[a-z][\w-]{0,63}/)`,
      'gi',
    ),
    isPassword: (password, user, precedingText) =>
      password.includes('/') && !isPortAndPath(password, user, precedingText),
  },
  // app:…@tcp(db:3306)/shop, app:…@(db)/shop and app:…@/shop
  {
    pattern: around(
      String.raw`${NAME_START}${USER}:(?!//)(?<password>[^\s"'\`<>]{1,200}?)`,
      String.raw`(?:tcp[46]?|unix)\(|\w{0,12}\([^()\s]{1,200}\)/|/\w`,
    ),
  },
  // app:…@db:5432/shop
  {
    pattern: around(String.raw`${NAME_START}${USER}:(?!//)${PASSWORD}`, `(?:${HOST_AND_PORT}|${DOMAIN})/\\w`),
    isPassword: (password) => !password.includes('/') && hasLetterAndOther(password),
  },
  // sqlplus app/…@shop
  { pattern: around(`${ORACLE_PROGRAM}${USER}/"?${PASSWORD}"?`, String.raw`(?!v\d)[\w(/]`) },
  // app/…@db:1521/shop and app/…@//db/shop
  {
    pattern: around(`${NAME_START}${USER}/${PASSWORD}`, String.raw`${HOST_AND_PORT}[/:]\w|//\w|\(DESCRIPTION`),
    isPassword: (password) => !password.includes('/'),
  },
  // app/…@db.example.org, which may also be two mail addresses, or a Kerberos name
  {
    pattern: around(`${NAME_START}${USER}/${PASSWORD}`, `${DOMAIN}|${HOST_AND_PORT}`),
    isPassword: (password) => !/[/.]/.test(password) && isMixed(password),
  },
];

/** Yields where each password is, with the text that leads up to it. Two syntaxes may find the same one. */
export function* findLogins(text: string): Generator<Login> {
  if (!text.includes('@')) return;
  for (const { pattern, isPassword } of SYNTAXES) {
    for (const { index, 0: match, groups = {} } of text.matchAll(pattern)) {
      const { user = '', password = '' } = groups;
      const end = index + match.length;
      const host = text.slice(end, end + MAX_HOST_LENGTH).replace(/^\w*\(|^\/\//, '');
      if (password === user || isPlaceholder(password) || isSamplePassword(password, host)) continue;
      if (isPassword?.(password, user, text.slice(Math.max(0, index - 5), index)) === false) continue;
      yield { offset: Math.min(index, end - password.length - 1), end };
    }
  }
}
