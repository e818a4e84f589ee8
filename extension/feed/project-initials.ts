/** Gives each project two letters for the edge of its rows. This module has no side effects. */

/** Lists the pairs that could stand for a name, from the most to the least recognizable. */
function listCandidates(name: string): string[] {
  const words = name.toUpperCase().match(/[A-Z\d]+/g) ?? [];
  const [first = '?', ...letters] = words.join('');
  const laterInitials = words.slice(1).map((word) => word.charAt(0));
  const seconds = [
    ...laterInitials.toReversed(),
    ...letters.filter((letter) => /\d/.test(letter)).slice(-1),
    ...letters,
  ];
  return seconds.length === 0 ? [first] : seconds.map((second) => first + second);
}

/** The pairs are distinct as long as the names have enough letters. */
export function assignInitials(names: Iterable<string>): ReadonlyMap<string, string> {
  const initials = new Map<string, string>();
  const taken = new Set<string>();
  for (const name of [...new Set(names)].sort()) {
    const candidates = listCandidates(name);
    const pair = candidates.find((candidate) => !taken.has(candidate)) ?? candidates[0] ?? '';
    initials.set(name, pair);
    taken.add(pair);
  }
  return initials;
}
