# Planted bugs for the conditions of docs/policy/facts.md, for vigosim mutants --catalog.
conditions:
  left-out-is-kept:
    bug: A resource whose condition does not hold is applied.
    about: conditions
    in: src/core/policy/conditions/selection.ts
    replace: if (truth === false) gone.add(resourceId(one));
    with: if (truth === false) kept.push(withoutCondition(one));
  release-by-alphabet:
    bug: Versions are ordered by the alphabet, so 9 is above 13.
    about: conditions
    in: src/core/policy/conditions/ordering.ts
    replace: Math.sign(compareVersions(a, b))
    with: Number(a > b) - Number(a < b)
  relation-to-left-out-stays:
    bug: A resource still depends on one that is left out.
    about: conditions
    in: src/core/policy/conditions/selection.ts
    replace: "!gone.has(id);"
    with: id !== "";
