/** Keeps untrusted text in our output from controlling a CI runner. */

/**
 * Neutralizes CI log commands in a line. CI runners execute `::name::` at the start of a log line, and `##[name]` or
 * `##vso[name]` anywhere in it.
 */
export const defuseLogCommands = (line: string): string =>
  line.replace(/^(\s*):(?=:)/, '$1\\u{3a}').replaceAll(/#(?=#(?:vso|teamcity)?\[)/gi, '\\u{23}');
