/** The groups around an operator in a pattern, which keep `==` from matching in `===`. RE2 has no lookaround. */
export const OPERATOR_START = '(^|[^-=!<>&|+*?])';
export const OPERATOR_END = '($|[^-=!<>&|+*?])';
