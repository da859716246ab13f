// The rules that oxlint lacks. .oxlintrc.json loads them.
const nameOf = (node) => node.name ?? node.value;

const noRecursiveReaddir = {
  create: (context) => ({
    CallExpression(node) {
      if (!/^(read|open)dir(Sync)?$/.test(nameOf(node.callee.property ?? node.callee))) return;
      if (node.arguments[1]?.properties?.some(({ key, value }) => key && nameOf(key) === "recursive" && value.value !== false))
        context.report({ node, message: "A recursive readdir follows symlinks out of the directory. Read one level at a time." });
    },
  }),
};

export default { meta: { name: "mesolite" }, rules: { "no-recursive-readdir": noRecursiveReaddir } };
